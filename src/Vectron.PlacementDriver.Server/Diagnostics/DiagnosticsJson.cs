using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>The source-generated JSON serializer context for the diagnostics endpoint.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(StateDescription))]
internal sealed partial class DiagnosticsJson : JsonSerializerContext;
