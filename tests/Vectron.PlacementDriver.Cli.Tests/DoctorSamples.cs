using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Sample input for the checks of <c>doctor</c>: a healthy driver and healthy workers, each with at most one named
/// change.
/// </summary>
internal static class DoctorSamples
{
    private const long GiB = 1L << 30;

    public static DateTimeOffset Now { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static GetClusterStatusResponse Driver(string change = "")
    {
        var status = new GetClusterStatusResponse { LeaderNodeId = 1, ClockUnixMs = Now.ToUnixTimeMilliseconds() };
        status.Nodes.AddRange(Enumerable.Range(1, 4).Select(Node).Take(change is "four" or "newcomer" ? 4 : 3));
        var last = status.Nodes[^1];
        switch (change)
        {
            case "": case "four": break;
            case "two": status.Nodes.RemoveAt(2); break;
            case "one": status.Nodes.RemoveAt(2); status.Nodes.RemoveAt(1); break;
            case "down": last.Problem = "no answer"; break;
            case "directory": (last.Problem, last.ProblemKind) = ("runs on another data directory", NodeProblem.OtherDirectory); break;

            // Nodes of the first release describe the problem only in text, without a kind.
            case "directory-in-words": last.Problem = "this is node 3 (a1), the caller, node 1, knows it as a2: its data directory is not the one that was admitted"; break;
            case "refused-in-words": last.Problem = "node 3 was refused: its certificate is not signed by an authority of -tls-ca"; break;
            case "refused": last.ProblemKind = NodeProblem.Certificate; last.Problem = "node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from 2025-01-01 00:00:00Z to 2025-12-31 00:00:00Z only"; break;
            case "held-back": foreach (var node in status.Nodes) { node.MaxFeatureLevel = node == last ? 1U : 2U; } status.FeatureLevel = 1; break;
            case "waiting": last.WaitingFor = "for a leader"; break;
            case "leaderless": status.LeaderNodeId = 0; break;
            case "clock-ahead": last.ClockOffsetMs = 2_100; break;
            case "clock-behind": last.ClockOffsetMs = -2_100; break;
            case "clock-within": last.ClockOffsetMs = 2_000; break;

            // A clock offset cannot be measured more precisely than the round-trip time.
            case "clock-unsure": (last.ClockOffsetMs, last.RoundTripUs) = (3_000, 3_000_000); break;
            case "disk-low": last.DiskFreeBytes = 5 * GiB; break;
            case "disk-full": last.DiskFreeBytes = GiB - 1; break;
            case "disk-enough": last.DiskFreeBytes = 10 * GiB; break;
            case "disk-unknown": (last.DiskFreeBytes, last.DiskTotalBytes) = (0, 0); break;
            case "certificate-soon": last.CertificateEndUnixMs = (Now + TimeSpan.FromDays(7)).ToUnixTimeMilliseconds() - 1; break;
            case "certificate-later": last.CertificateEndUnixMs = (Now + TimeSpan.FromDays(7)).ToUnixTimeMilliseconds(); break;
            case "certificate-now": last.CertificateEndUnixMs = (Now + TimeSpan.FromDays(1)).ToUnixTimeMilliseconds() - 1; break;
            case "certificate-ended": last.CertificateEndUnixMs = Now.ToUnixTimeMilliseconds() - 1; break;
            case "lag": last.AppliedIndex -= 10_001; break;
            case "lag-small": last.AppliedIndex -= 10_000; break;
            case "loopback": last.GrpcAddress = "127.0.0.1:9190"; break;
            case "same-address": last.GrpcAddress = "n2:9190"; break;
            case "spelling": last.GrpcAddress = "N2.:09190"; break;
            case "all-held-back": foreach (var node in status.Nodes) { node.MaxFeatureLevel = 2; } (status.FeatureLevel, status.NewestFeatureLevel) = (2, 3); break;
            case "notice": last.Notices.Add("two workers register with the same raft address w1:9191"); break;
            case "version": last.Version = "1.1"; break;
            case "newcomer": last.Member = false; break;
            case "one-machine":
                foreach (var node in status.Nodes)
                {
                    (node.GrpcAddress, node.RaftAddress) = ($"127.0.0.1:919{node.NodeId}", $"127.0.0.1:700{node.NodeId}");
                }

                break;
            default: throw new ArgumentOutOfRangeException(nameof(change), change, "unknown");
        }

        return status;
    }

    private static NodeStatus Node(int id) => new()
    {
        NodeId = (ulong)id,
        GrpcAddress = $"n{id}:9190",
        RaftAddress = $"n{id}:7001",
        Member = true,
        Version = "1.0",
        CommitIndex = 50_000,
        AppliedIndex = 50_000,
        DiskFreeBytes = 50 * GiB,
        DiskTotalBytes = 100 * GiB,
    };

    public static ClusterPicture Fleet(string change = "")
    {
        var state = new StateView
        {
            Collections = { new CollectionView { Name = "docs", ReplicationFactor = 3 } },
            Shards = { new ShardView { ShardId = 1, Collection = "docs", KeyRangeEnd = ulong.MaxValue, Epoch = 1, LeaderId = 1, Replicas = { 1, 2, 3 } } },
            Settings = { ["replication_factor"] = 3 },
        };
        state.Workers.AddRange(Enumerable.Range(1, 4).Select(Worker));
        var last = state.Workers[3];
        switch (change)
        {
            case "": break;
            case "loopback": last.GrpcAddress = "127.0.0.1:1"; break;
            case "loopback-raft": last.RaftAddress = "localhost:2"; break;
            case "same-address": last.GrpcAddress = "w3:1"; break;

            // A worker with a new disk gets a new id at its old address.
            case "replaced": (last.GrpcAddress, last.Healthy, last.Serving, last.State) = ("w3:1", false, false, "retired"); break;
            case "one-machine":
                foreach (var worker in state.Workers)
                {
                    (worker.GrpcAddress, worker.RaftAddress) = ($"127.0.0.1:1{worker.WorkerId}", $"127.0.0.1:2{worker.WorkerId}");
                }

                break;
            default: throw new ArgumentOutOfRangeException(nameof(change), change, "unknown");
        }

        return ClusterPicture.Empty.With(state).At(new WatchResponse { Revision = 1, ClusterUid = "one" });
    }

    public static WorkerView Worker(int id) => new()
    {
        WorkerId = (ulong)id,
        GrpcAddress = $"w{id}:1",
        RaftAddress = $"w{id}:2",
        Serving = true,
        Healthy = true,
        Load = new WorkerLoadView(),
    };
}
