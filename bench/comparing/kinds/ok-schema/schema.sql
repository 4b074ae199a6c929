CREATE SCHEMA app;
CREATE SCHEMA audit;

CREATE TABLE app.settings (
  tenant text PRIMARY KEY,
  document jsonb NOT NULL,
  version int NOT NULL DEFAULT 1,
  updated_at timestamptz NOT NULL DEFAULT now()
);
ALTER TABLE app.settings ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_tenant ON app.settings USING (tenant = current_setting('app.tenant'));

CREATE TABLE app.counters (name text PRIMARY KEY, count int NOT NULL);
INSERT INTO app.counters VALUES ('saves', 0);

CREATE TABLE audit.history (id bigserial, tenant text, version int, document jsonb, changed_at timestamptz DEFAULT now())
  PARTITION BY HASH (tenant);
CREATE TABLE audit.history_0 PARTITION OF audit.history FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE audit.history_1 PARTITION OF audit.history FOR VALUES WITH (MODULUS 2, REMAINDER 1);

CREATE FUNCTION app.raise_version() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.version := OLD.version + 1;
  NEW.updated_at := now();
  RETURN NEW;
END $$;
CREATE TRIGGER raise_version BEFORE UPDATE ON app.settings FOR EACH ROW EXECUTE FUNCTION app.raise_version();

CREATE FUNCTION audit.record_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  INSERT INTO audit.history (tenant, version, document) VALUES (NEW.tenant, NEW.version, NEW.document);
  RETURN NULL;
END $$;
CREATE TRIGGER record_change AFTER INSERT OR UPDATE ON app.settings FOR EACH ROW EXECUTE FUNCTION audit.record_change();

CREATE VIEW app.own_settings AS SELECT document, version FROM app.settings WHERE tenant = current_setting('app.tenant');

CREATE ROLE app LOGIN PASSWORD 'app';
GRANT USAGE ON SCHEMA app TO app;
GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA app TO app;
