using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>
/// Sample input for the checks of <c>doctor</c>: a healthy driver and healthy workers. The name of a variant selects
/// one deviation from the healthy sample.
/// </summary>
internal static class DoctorSamples
{
    private const long GiB = 1L << 30;

    public static DateTimeOffset Now { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static GetClusterStatusResponse CreateClusterStatus(string variant = "")
    {
        var status = new GetClusterStatusResponse { LeaderNodeId = 1, Counts = new ClusterCounts(), ClockUnixMs = Now.ToUnixTimeMilliseconds() };
        status.Sizes = new ClusterSizes();
        status.Nodes.AddRange(Enumerable.Range(1, 4).Select(CreateNodeStatus).Take(variant is "four" or "non-member" ? 4 : 3));
        var lastNode = status.Nodes[^1];
        switch (variant)
        {
            case "": case "four": break;
            case "two": status.Nodes.RemoveAt(2); break;
            case "one": status.Nodes.RemoveAt(2); status.Nodes.RemoveAt(1); break;
            case "down": lastNode.Problem = "no answer"; break;
            case "directory": (lastNode.Problem, lastNode.ProblemKind) = ("runs on another data directory", NodeProblem.OtherDirectory); break;
            case "refused": lastNode.ProblemKind = NodeProblem.Certificate; lastNode.Problem = "node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from 2025-01-01 00:00:00Z to 2025-12-31 00:00:00Z only"; break;
            case "one-at-lower-level": foreach (var node in status.Nodes) { node.MaxFeatureLevel = node == lastNode ? 1U : 2U; } status.FeatureLevel = 1; break;
            case "waiting": lastNode.WaitingFor = "for a leader"; break;
            case "leaderless": status.LeaderNodeId = 0; break;
            case "cut-off": (status.LeaderNodeId, status.AnsweringNodeId, status.Nodes[0].Role) = (0, 3, "leader"); break;
            case "disk-slow": lastNode.SlowDisk = "writes took 260 ms"; break;
            case "busy": lastNode.Overload = new() { Measurements = "it used 2 cores" }; break;
            case "full-heap": (lastNode.Problem, lastNode.Overload) = ("silent", new() { LacksMemory = true }); break;
            case "clock-ahead": lastNode.ClockOffsetMs = 2_100; break;
            case "clock-behind": lastNode.ClockOffsetMs = -2_100; break;
            case "clock-within-limit": lastNode.ClockOffsetMs = 2_000; break;

            // A clock offset cannot be measured more precisely than the round-trip time.
            case "clock-uncertain": (lastNode.ClockOffsetMs, lastNode.RoundTripUs) = (3_000, 3_000_000); break;
            case "disk-low": lastNode.DiskFreeBytes = 5 * GiB; break;
            case "disk-full": lastNode.DiskFreeBytes = GiB - 1; break;
            case "disk-enough": lastNode.DiskFreeBytes = 10 * GiB; break;
            case "disk-unknown": (lastNode.DiskFreeBytes, lastNode.DiskTotalBytes) = (0, 0); break;
            case "certificate-expires-soon": lastNode.CertificateEndUnixMs = (Now + TimeSpan.FromDays(7)).ToUnixTimeMilliseconds() - 1; break;
            case "certificate-expires-later": lastNode.CertificateEndUnixMs = (Now + TimeSpan.FromDays(7)).ToUnixTimeMilliseconds(); break;
            case "certificate-expires-today": lastNode.CertificateEndUnixMs = (Now + TimeSpan.FromDays(1)).ToUnixTimeMilliseconds() - 1; break;
            case "certificate-expired": lastNode.CertificateEndUnixMs = Now.ToUnixTimeMilliseconds() - 1; break;
            case "lag": lastNode.AppliedIndex -= 1_001; break;
            case "lag-small": lastNode.AppliedIndex -= 1_000; break;
            case "loopback": lastNode.GrpcAddress = "127.0.0.1:9190"; break;
            case "same-address": lastNode.GrpcAddress = "n2:9190"; break;

            // This is node 2's address, n2:9190, spelled differently.
            case "spelling": lastNode.GrpcAddress = "N2.:09190"; break;
            case "all-at-lower-level": foreach (var node in status.Nodes) { node.MaxFeatureLevel = 2; } (status.FeatureLevel, status.NewestFeatureLevel) = (2, 3); break;
            case "notice": lastNode.Notices.Add("two workers register with the same raft address w1:9191"); break;
            case "version": lastNode.Version = "3.1.0"; break;
            case "non-member": lastNode.Member = false; break;
            case "one-machine":
                foreach (var node in status.Nodes)
                {
                    (node.GrpcAddress, node.RaftAddress) = ($"127.0.0.1:919{node.NodeId}", $"127.0.0.1:700{node.NodeId}");
                }

                break;
            default: throw new ArgumentOutOfRangeException(nameof(variant), variant, "unknown variant");
        }

        return status;
    }

    private static NodeStatus CreateNodeStatus(int id) => new()
    {
        NodeId = (ulong)id,
        GrpcAddress = $"n{id}:9190",
        RaftAddress = $"n{id}:7001",
        Member = true,
        Version = "3.0.0",
        CommitIndex = 50_000,
        AppliedIndex = 50_000,
        DiskFreeBytes = 50 * GiB,
        DiskTotalBytes = 100 * GiB,
    };

    public static ClusterPicture CreateClusterPicture(string variant = "")
    {
        var state = new StateView
        {
            Collections = { new CollectionView { Name = "docs", ReplicationFactor = 3 } },
            Shards = { new ShardView { ShardId = 1, Collection = "docs", KeyRangeEnd = ulong.MaxValue, Epoch = 1, LeaderId = 1, Replicas = { 1, 2, 3 } } },
            Settings = { ["replication_factor"] = 3 },
        };
        state.Workers.AddRange(Enumerable.Range(1, 4).Select(CreateWorkerView));
        var lastWorker = state.Workers[3];
        switch (variant)
        {
            case "": break;
            case "loopback": lastWorker.GrpcAddress = "127.0.0.1:1"; break;
            case "loopback-raft": lastWorker.RaftAddress = "localhost:2"; break;
            case "same-address": lastWorker.GrpcAddress = "w3:1"; break;

            // A worker with a new disk gets a new id at its old address.
            case "replaced": (lastWorker.GrpcAddress, lastWorker.Healthy, lastWorker.Serving, lastWorker.State) = ("w3:1", false, false, "retired"); break;
            case "one-machine":
                foreach (var worker in state.Workers)
                {
                    (worker.GrpcAddress, worker.RaftAddress) = ($"127.0.0.1:1{worker.WorkerId}", $"127.0.0.1:2{worker.WorkerId}");
                }

                break;
            default: throw new ArgumentOutOfRangeException(nameof(variant), variant, "unknown variant");
        }

        return ClusterPicture.Empty.WithChanges(state).WithRevisionFrom(new WatchResponse { Revision = 1, ClusterUid = "one" });
    }

    public static WorkerView CreateWorkerView(int id) => new()
    {
        WorkerId = (ulong)id,
        GrpcAddress = $"w{id}:1",
        RaftAddress = $"w{id}:2",
        Serving = true,
        Healthy = true,
        Load = new WorkerLoadView(),
    };
}
