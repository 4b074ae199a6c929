--
-- PostgreSQL database dump
--

\restrict FXy8HxMrLgylxRDiQSZ1gGFgfWAAiB24LEviSb1v8guNPCzUL0GcmSYKXSre6He

-- Dumped from database version 18.6
-- Dumped by pg_dump version 18.6
SET transaction_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);
CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE_PROVIDER = libc LOCALE = 'xx_XX.utf8';
\unrestrict FXy8HxMrLgylxRDiQSZ1gGFgfWAAiB24LEviSb1v8guNPCzUL0GcmSYKXSre6He
\connect shop
\restrict FXy8HxMrLgylxRDiQSZ1gGFgfWAAiB24LEviSb1v8guNPCzUL0GcmSYKXSre6He
SELECT pg_catalog.set_config('search_path', '', false);
CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA public;
COMMENT ON EXTENSION citext IS 'data type for case-insensitive character strings';
CREATE FUNCTION public.bump() RETURNS integer
    LANGUAGE plpgsql
    AS $$ begin
 return 1; end $$;
CREATE TABLE public.shows (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    name public.citext NOT NULL,
    tags text[] DEFAULT '{}'::text[],
    note text DEFAULT 'Grüße {name} {host}'::text,
    meta jsonb DEFAULT '{"a": {"b": 1}}'::jsonb,
    CONSTRAINT shows_name_check CHECK ((name OPERATOR(public.~) '^[a-z]{2,20}\{?$'::public.citext))
);
ALTER TABLE public.shows OWNER TO shop_app;
GRANT SELECT ON TABLE public.shows TO "Read Only";
COPY public.shows (id, name, tags, note, meta) FROM stdin;
00057f84-373d-4df5-9f40-dba843aa69b8	opera	{a,b}	Grüße {name} {host}	{"a": {"b": 1}}
c0054bea-43e9-4c48-8461-e88f31207df3	circus	{}	Grüße {name} {host}	{"a": {"b": 1}}
\.
ALTER TABLE ONLY public.shows
    ADD CONSTRAINT shows_pkey PRIMARY KEY (id);
\unrestrict FXy8HxMrLgylxRDiQSZ1gGFgfWAAiB24LEviSb1v8guNPCzUL0GcmSYKXSre6He
