using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>The folder of a deleted shard on a worker. See <see cref="LeftFolders"/>.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Collection">The name that its collection had.</param>
[method: JsonConstructor]
public readonly record struct LeftFolder(ulong ShardId, string Collection);
