CREATE TABLE inbox (consumer TEXT, event_id UUID, PRIMARY KEY (consumer, event_id));
