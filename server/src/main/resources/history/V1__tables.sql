-- Times are epoch milliseconds. GPU time is in thousandths of a GPU times milliseconds.

-- One row: the cluster, and the last journal command whose effects are stored.
create table progress (cluster varchar not null, journal_index bigint not null, journal_at bigint not null);
insert into progress values ('', 0, 0);

create table jobs (
  id ${key} primary key,
  name varchar not null,
  user_name varchar not null,
  queue varchar not null,
  realm varchar not null,
  kind varchar not null,
  state varchar not null,
  cause varchar not null,
  task_id varchar not null,
  labels varchar not null,
  search varchar not null,
  array_id bigint not null,
  priority bigint not null,
  state_order bigint not null,
  submitted_at bigint not null,
  finished_at bigint not null,
  wait_millis bigint not null,
  run_millis bigint not null
);
create index jobs_by_user on jobs (user_name, id);
create index jobs_by_queue on jobs (queue, id);
create index jobs_by_end on jobs (finished_at, submitted_at);
create index jobs_by_task_id on jobs (task_id, id) where task_id <> '';

-- The whole job as a JobRecord of journal.proto; apart, so that filters scan narrow rows.
create table job_records (id ${key} primary key, record bytea not null);

create table attempts (
  job_id bigint not null,
  number bigint not null,
  workers bigint not null,
  placed_at bigint not null,
  started_at bigint not null,
  ended_at bigint not null,
  cause varchar not null,
  message varchar not null,
  primary key (job_id, number)
) ${clustered};

create table faults (
  id ${key} primary key,
  node_id bigint not null,
  opened_at bigint not null,
  closed_at bigint not null,
  record bytea not null
);

create table removed_nodes (id ${key} primary key, name varchar not null);

-- Every booking is in three rows: those of its hour, day and month, in UTC.
create table usage_sums (
  span varchar not null,
  start_at bigint not null,
  user_name varchar not null,
  queue varchar not null,
  gpu_type varchar not null,
  jobs bigint not null,
  gpu_time bigint not null,
  priced_gpu_time bigint not null,
  micro_dollars bigint not null,
  joules bigint not null,
  carbon_gpu_time bigint not null,
  carbon_milligrams bigint not null,
  wasted_gpu_time bigint not null,
  wasted_micro_dollars bigint not null,
  primary key (span, start_at, user_name, queue, gpu_type)
) ${clustered};

-- Times for which jobs or usage may be missing.
create table gaps (from_at bigint not null, until_at bigint not null);
