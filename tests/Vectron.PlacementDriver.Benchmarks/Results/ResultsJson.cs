using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Serializes <c>results.json</c>.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RunResult))]
internal sealed partial class ResultsJson : JsonSerializerContext;
