# The repositories that evctl fleet run checks, as git clone takes them.
repositories:
<%- range .Repositories %>
  - <% printf "%q" . %>
<%- end %>
