-- What agents measured. A time or energy of 0 means that nothing was.
alter table usage_sums add column measured_gpu_time bigint not null default 0;
alter table usage_sums add column idle_gpu_time bigint not null default 0;
alter table usage_sums add column measured_joules bigint not null default 0;
