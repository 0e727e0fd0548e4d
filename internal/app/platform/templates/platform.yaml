# The platform group's settings. In the fleet's report, each key that is set here
# replaces that of every repository.
version: 1
org:
  # Who may approve an exception.
  approvers: [<% range $i, $name := .Approvers %><% if $i %>, <% end %><% printf "%q" $name %><% end %>]
  # The day from which the standard's deadlines count.
  # adopted: YYYY-MM-DD
