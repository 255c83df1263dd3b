-- A long program with its variables, as a JobSpec of journal.proto, once for all jobs that have it.
create table job_texts (hash varchar primary key, spec bytea not null);

-- '-' where the record holds its own text; '' for a record of version 1 that the writer has yet to split.
alter table job_records add column text_hash varchar not null default '';
create index job_records_by_text on job_records (text_hash) where text_hash <> '-';
