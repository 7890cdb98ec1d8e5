using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>The source-generated JSON serializer context for the offline commands.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(OfflineDescription))]
internal sealed partial class OfflineJson : JsonSerializerContext;
