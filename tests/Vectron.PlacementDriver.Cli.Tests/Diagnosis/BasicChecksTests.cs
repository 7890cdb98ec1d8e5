using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>The checks for nodes of the first two releases. Workers 1 to 3 hold the only shard, and worker 1 leads it.</summary>
public sealed class BasicChecksTests
{
    [Theory]
    [InlineData("healthy", "")]
    [InlineData("silent", "error shards-at-risk, warning shards-under-replicated, error worker-down, warning room")]
    [InlineData("two silent", "error shards-no-majority, error shards-leaderless, warning shards-under-replicated, error worker-down, error worker-down, error replication-factor")]
    [InlineData("spare silent", "warning worker-down, warning room")]
    [InlineData("spare retired", "warning worker-retired, warning room")]
    [InlineData("spare joining", "warning worker-joining")]
    [InlineData("spare drained", "warning worker-drained")]
    [InlineData("later", "error worker-later")]
    [InlineData("foreign disk", "error worker-disk")]
    [InlineData("hung", "error worker-hung")]
    [InlineData("full disk", "warning worker-disk-full")]
    [InlineData("scheduling", "error list-too-long, warning copies, warning paused")]
    public void Run_WithAFault_FindsIt(string fault, string expected)
    {
        var (picture, scheduling) = (DoctorSamples.CreateClusterPicture(), new GetSchedulingResponse());
        var (leader, follower, spare) = (picture.Workers[1], picture.Workers[2], picture.Workers[4]);
        (leader.Replicas, follower.Replicas) = (1, 1);
        switch (fault)
        {
            case "silent": Silence(follower); break;
            case "two silent": Silence(leader, follower); break;
            case "spare silent": Silence(spare); break;
            case "spare retired": Silence(spare); spare.State = "retired"; break;
            case "spare joining": spare.Serving = false; break;
            case "spare drained": spare.State = "draining"; break;
            case "later": (follower.ShowsLaterState, follower.StrangeShardId) = (true, 9); break;
            case "foreign disk": follower.StrangeShardId = 9; break;
            case "hung": follower.HungShards.Add(1); break;
            case "full disk": follower.Load.DiskMilliPercent = 86_000; break;
            case "scheduling": scheduling = new() { WorkersWithTooLongLists = { 1 }, DoubtfulCopies = "shard 1", Pauses = { new SchedulingPause { Kind = "repair" } } }; break;
        }

        string.Join(", ", BasicChecks.Run(picture, scheduling, new ClusterCounts()).Select(finding => $"{finding.Severity} {finding.Check}")).Should().Be(expected);
    }

    [Fact]
    public void Run_OnAFrozenCluster_DoesNotAdviseAFreeze()
    {
        var picture = DoctorSamples.CreateClusterPicture();
        picture.Workers[2].ShowsLaterState = true;

        BasicChecks.Run(picture, new GetSchedulingResponse { Freeze = new() }, new ClusterCounts())
            .Single(finding => finding.Check == "worker-later").Advice.Should().NotContain("freeze declare");
    }

    private static void Silence(params WorkerView[] workers)
    {
        foreach (var worker in workers)
        {
            (worker.Healthy, worker.Serving) = (false, false);
        }
    }
}
