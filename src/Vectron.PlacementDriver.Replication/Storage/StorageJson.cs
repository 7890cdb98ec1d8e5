using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The JSON serializer context for this project's small files on disk.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    WriteIndented = false)]
[JsonSerializable(typeof(DirectoryIdentity))]
[JsonSerializable(typeof(DirectoryMarker))]
[JsonSerializable(typeof(ClusterUid))]
[JsonSerializable(typeof(StateMismatch))]
[JsonSerializable(typeof(HistoryConflict))]
[JsonSerializable(typeof(MemberListStore.FileContent))]
[JsonSerializable(typeof(MemberConfiguration.EntryContent))]
internal sealed partial class StorageJson : JsonSerializerContext;
