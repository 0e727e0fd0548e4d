# The platform group's settings, with the keys of evctl.yaml. The fleet's report warns
# of each key that has no effect here.
version: 1

# The report lists each repository whose rules, modes, fail-on or lint settings are looser
# than those here. A key that is left out stands for evctl's default. These keys change no check.
# compatibility: FULL_ALL
# rules: {compat/field-type-changed: error}

# The key kafka has the TLS and SASL settings for the brokers in fleet.yaml.

# In the report, approvers, adopted and calendar replace those of every repository.
# They hold in a team's own check too, once org.follow there names the list of consumers.
org:
  # Who may approve an exception.
  approvers: [<% range $i, $name := .Approvers %><% if $i %>, <% end %><% printf "%q" $name %><% end %>]
  # The day from which the standard's deadlines count.
  adopted: <% .Today.UTC.Format "2006-01-02" %>
  # Limits for new approvals of exceptions, in the repositories that set org.follow.
  # max-exception-days: 90
  # require-exception-url: true
