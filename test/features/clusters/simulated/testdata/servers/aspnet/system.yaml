name: aspnet
extends: g-set
adapter: ../http.mjs
members:
  ports: [client]
  requires: {dotnet: conda install -c conda-forge dotnet-sdk dotnet-aspnetcore}
  env: {ASPNETCORE_URLS: "http://{listen.client}"}
  command: dotnet {folder}/build/service.dll
