var app = WebApplication.Create(args);
var gate = new object();
File.AppendAllText("set", "");
app.MapPost("/{element}", (long element) => { lock (gate) File.AppendAllText("set", $"{element}\n"); });
app.MapGet("/", () => { lock (gate) return File.ReadAllLines("set").Select(long.Parse).ToArray(); });
app.Run();
