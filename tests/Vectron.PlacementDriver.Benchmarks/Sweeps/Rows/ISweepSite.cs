using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>
/// The cluster in which a row runs. It has the collections <c>small</c>, whose size never changes, and <c>first</c>,
/// which has the size of the shape. Workers 1 to 6 hold replicas.
/// </summary>
internal interface ISweepSite
{
    /// <summary>The shards of the collection "small".</summary>
    const int SmallShardCount = 12;

    /// <summary>What the rows know about the cluster, and have learned from earlier answers.</summary>
    SweepFacts Facts { get; }

    /// <summary>The compressed backup of the cluster as it was filled.</summary>
    IReadOnlyList<byte[]> BackupParts { get; }

    /// <summary>The requests that import the cluster as it was filled.</summary>
    IReadOnlyList<ImportClusterRequest> ImportParts { get; }

    /// <summary>The current shards of worker 1.</summary>
    IEnumerable<CheckedShard> ShardsOfFirstWorker { get; }

    /// <summary>Sends a request and reads its answer. A watch ends with its first picture.</summary>
    Task CallAsync(MethodDescriptor method, IMessage request);

    /// <summary>Runs <c>vectron-pd</c>, after <see cref="SweepFacts.Fill"/> has completed the line.</summary>
    /// <param name="line">The arguments, separated by spaces.</param>
    /// <param name="maySayNo">Whether the command may answer its question with "no".</param>
    Task RunCommandAsync(string line, bool maySayNo);

    /// <summary>Reads a page. The feed ends with its first picture.</summary>
    Task GetPageAsync(string path);

    /// <summary>Creates the registration of a worker of the fleet; for any other id, that of a new worker.</summary>
    RegisterWorkerRequest CreateRegistration(ulong workerId);

    /// <summary>Creates the heartbeat of worker 1, as it was last sent.</summary>
    HeartbeatRequest CreateHeartbeat();

    /// <summary>Sends a heartbeat for every worker of the fleet.</summary>
    Task SendHeartbeatsAsync();

    /// <summary>Starts a node that waits for its admission, and notes it in <see cref="Facts"/>.</summary>
    Task StartNodeAsync();

    /// <summary>Adds a second member unless there is one, and notes it in <see cref="Facts"/>.</summary>
    Task EnsureSecondMemberAsync();

    /// <summary>Makes node 1 the leader again.</summary>
    Task ReturnLeadershipAsync();
}
