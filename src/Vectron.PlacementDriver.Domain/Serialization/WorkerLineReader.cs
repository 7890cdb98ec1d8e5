using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Reads the lines of ordinary workers. Beside the shards, they take most of the time of reading a large snapshot, because each lists
/// many shards.
/// </summary>
internal sealed class WorkerLineReader
{
    private static readonly WorkerResources NoResources = new(0, 0, 0);
    private static readonly WorkerLocation NoLocation = new("", "", "");

    private readonly RepeatedValue<ImmutableArray<string>> capabilities = new(DomainJson.Default.ImmutableArrayString);
    private readonly RepeatedValue<WorkerResources> resources = new(DomainJson.Default.WorkerResources);
    private readonly RepeatedValue<WorkerLocation> location = new(DomainJson.Default.WorkerLocation);
    private readonly RepeatedValue<WorkerState> state = new(DomainJson.Default.WorkerState);
    private readonly List<ulong> ids = [];

    /// <summary>
    /// Returns the worker of a line with its line feed, or null if the serializer has to read the line: it is another object, a worker
    /// with members that few workers have, or damaged.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // A start is too short for the compiler to learn from measuring.
    public Worker? TryRead(ReadOnlySpan<byte> line)
    {
        var next = new CanonicalScanner(line);
        if (!next.TrySkip("{\"worker\":{\"id\":"u8))
        {
            return null;
        }

        // The values are read in the order in which they are written here.
        var id = next.ReadNumber();
        next.Skip(",\"grpcAddress\":"u8);
        var grpcAddress = next.ReadText();
        next.Skip(",\"raftAddress\":"u8);
        var worker = new Worker
        {
            Id = id,
            GrpcAddress = grpcAddress,
            RaftAddress = next.ReadText(),
            Capabilities = next.TrySkip(",\"capabilities\":"u8) ? capabilities.Read(ref next) : [],
            Resources = next.TrySkip(",\"resources\":"u8) ? resources.Read(ref next)! : NoResources,
            Location = next.TrySkip(",\"location\":"u8) ? location.Read(ref next)! : NoLocation,
            DataIncarnation = next.TrySkip(",\"dataIncarnation\":"u8) ? next.ReadText() : "",
            State = next.TrySkip(",\"state\":"u8) ? state.Read(ref next) : default,
            Healthy = next.TrySkip(",\"healthy\":true"u8),
            RegisteredUnixMs = next.TrySkip(",\"registeredUnixMs\":"u8) ? next.ReadInt64() : 0,
            LastHeartbeatUnixMs = next.TrySkip(",\"lastHeartbeatUnixMs\":"u8) ? next.ReadInt64() : 0,
            Load = next.TrySkip(",\"load\":"u8) ? next.Read(DomainJson.Default.WorkerLoad)! : WorkerLoad.None,
            ShardLoads = next.TrySkip(",\"shardLoads\":"u8) ? next.Read(DomainJson.Default.ImmutableArrayShardLoad) : [],
            Indexes = next.TrySkip(",\"indexes\":"u8) ? next.Read(DomainJson.Default.ImmutableArrayReplicaIndex) : null,
            Shards = next.TrySkip(",\"shards\":"u8) ? next.ReadIdSet(ids) : [],
            AssignmentsRevision = next.TrySkip(",\"assignmentsRevision\":"u8) ? next.ReadInt64() : 0,
            Protocol = next.TrySkip(",\"protocol\":\"extended\""u8) ? WorkerProtocol.Extended : null,
        };
        next.End("}}\n"u8);
        return next.HasFailed ? null : worker;
    }
}
