using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Cli.Tests.Probing.PathSamples;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>The path never calls a broken step ok, and blames no other step.</summary>
public sealed class CallPathTests
{
    [Theory]
    [InlineData("refused client", "nodes failed: they refuse the credentials of a worker or gateway")]
    [InlineData("expired client", "nodes failed: they refuse the credentials of a worker or gateway")]
    [InlineData("stray call", "nodes not checked: a call was just refused; run doctor again")]
    [InlineData("node down", "leader failed: node 1 does not reach node 3")]
    [InlineData("node waits", "leader failed: node 3 does not serve")]
    [InlineData("silent", "heartbeats failed: no heartbeats from 1 of 3 workers")]
    [InlineData("down", "heartbeats failed: no heartbeats from 1 of 3 workers")]
    [InlineData("joining", "heartbeats failed: no heartbeats from 1 of 3 workers")]
    [InlineData("retired", null)]
    [InlineData("suspect", "heartbeats failed: a closed connection or an overdue heartbeat at 2 of 3 workers")]
    [InlineData("unsteady", "heartbeats not checked: worker 2: restarting again and again")]
    [InlineData("no workers", "heartbeats failed: no worker has registered")]
    [InlineData("leaderless", "shards failed: no serving leader for 1 of 4 shards")]
    [InlineData("no majority", "shards failed: no live majority for 1 of 4 shards")]
    [InlineData("starting", "shards ok: not checked: 2 starting shards")]
    [InlineData("no shards", "shards not checked: there are no shards")]
    public void Fault_ChangesItsOwnStepOnly(string fault, string? step)
    {
        var changed = Describe(CreateStatus(status => Alter(status, fault))).Except(Describe());

        changed.Should().Equal(step is null ? [] : [step]);
    }

    [Fact]
    public void ShardWithoutAnAnsweredRead_IsNotCalledOk_WhileTheStateStillNamesItsLeader() =>
        Describe(probe: ProbeResult.None with { UnreadShardCount = 2 })
            .Should().Contain("shards not checked: no read of 2 of 4 shards succeeded");

    [Fact]
    public void ShardsOfSilentWorkersThatAnswerReads_AreNotCalledBroken()
    {
        var status = CreateStatus(each =>
        {
            Alter(each, "silent");
            Alter(each, "no majority");
        });

        Describe(status).Should().Contain("shards not checked: the silent workers' reports are missing");
    }

    [Theory]
    [InlineData(new ulong[] { 2 }, "heartbeats not checked: worker 2: in maintenance")]
    [InlineData(
        new ulong[] { 2, 3 },
        "heartbeats failed: no heartbeats from 1 of 3 workers; not checked: worker 2: in maintenance")]
    public void SilentWorkerInMaintenance_IsNoFailure_AndHidesNone(ulong[] silentIds, string step)
    {
        var status = CreateStatus(each =>
        {
            each.Health.Workers.Add(new HealthCount { Status = "silent", Count = silentIds.Length });
            each.Health.Findings.Add(new HealthFinding { Check = "worker-down", WorkerIds = { silentIds } });
        });
        var probe = ProbeResult.None with { AnsweringIds = [1], MaintenanceIds = [2], UncheckedIds = [2] };

        Describe(status, probe: probe).Should().Contain([step, "reads ok: not checked: worker 2: in maintenance"]);
    }

    [Theory]
    [InlineData(new ulong[] { 2, 3 }, "heartbeats not checked: workers 2, 3: suspect, but reads are answered")]
    [InlineData(new ulong[] { 2 }, "heartbeats failed: a closed connection * at 1 of 3 workers; not checked: *")]
    public void SuspectWorker_IsNoFailure_IfItAnswersReads(ulong[] answeringIds, string step)
    {
        var probe = ProbeResult.None with { AnsweringIds = [.. answeringIds] };

        Describe(CreateStatus(each => Alter(each, "suspect")), probe: probe)[2].Should().Match(step);
    }

    [Theory]
    [InlineData("", "shards not checked: no replica of 1 of 4 shards could be asked")]
    [InlineData("leaderless", "shards failed: no serving leader for 1 of 4 shards")]
    public void ShardWhoseOnlyReplicaIsInMaintenance_IsNotCalledOk(string fault, string step)
    {
        var probe = ProbeResult.None with { AnsweringIds = [1], MaintenanceIds = [2], UnaskedShardCount = 1 };

        Describe(CreateStatus(each => Alter(each, fault)), probe: probe).Should()
            .Contain([step, "reads not checked: no replica of 1 shard could be asked"]);
    }

    [Fact]
    public void UnsteadyWorkerInNoRoute_IsNotExcusedByItsUnverifiedCopies() =>
        Describe(
                CreateStatus(each => Alter(each, "unsteady")),
                probe: ProbeResult.None with { AnsweringIds = [1], UncheckedIds = [2] })
            .Should().Contain("reads not checked: worker 2: in no route");

    [Fact]
    public void WithoutALeader_TheLaterStepsAreNotChecked()
    {
        var status = CreateStatus(status => status.LeaderNodeId = 0);

        Describe(status, CreateSurvey(status)).Should().Equal(
            "nodes ok",
            "leader failed: node 1 knows no leader",
            "heartbeats not checked",
            "shards not checked",
            "reads not checked",
            "gateways not checked");
    }

    [Fact]
    public void FaultThatOnlyAnotherGivenNodeSees_FailsTheSteps()
    {
        var view = CreateStatus(
            status => (status.LeaderNodeId, status.Nodes[2].Problem) = (0, "does not answer"), answeringNodeId: 2);

        Describe(survey: CreateSurvey(view)).Should().StartWith(
            ["nodes failed: n2:9190: answers, but does not serve", "leader failed: node 2 does not reach node 3"]);
    }

    [Theory]
    [InlineData(NodeCallFailure.TimedOut, "", true)]
    [InlineData(NodeCallFailure.ConnectionRefused, "", true)]
    [InlineData(NodeCallFailure.UnknownHost, "", false)]
    [InlineData(NodeCallFailure.TimedOut, "another cluster", false)]
    [InlineData(NodeCallFailure.ConnectionRefused, "just started", false)]
    public void NodeThatAnswersClientsButNoPeer_IsSaidToRun(NodeCallFailure failure, string twist, bool isSaidToRun)
    {
        var status = CreateStatus(each => (each.Nodes[2].Problem, each.Nodes[2].CallFailure) = ("silent", failure));
        var own = CreateStatus(each => each.ClusterUid = twist == "another cluster" ? "b" : "", answeringNodeId: 3);
        var newerView = twist == "just started" ? CreateStatus() : status.Clone();
        var before = status.Clone();

        GivenAddressCheck.NameRunningNodes(status, CreateSurvey(newerView, own));

        if (!isSaidToRun)
        {
            status.Should().Be(before);
            return;
        }

        status.Health.NodeFindings.SkipLast(1).Should().Equal(before.Health.NodeFindings);
        var entry = HealthSummary.Of(status.Health)[0];
        entry.Cause.Problem.Should().Be("node 3 runs, and answers at n3:9190, but not at its Raft port, n3:7001");
        entry.Notes.Should().ContainSingle().Which.Should().ContainAll("firewall", "-raft-addr");
        entry.Effects.Should().ContainMatch("node 3*silent*").And.NotContainMatch("*start*");
    }

    private static void Alter(GetClusterStatusResponse status, string fault)
    {
        var node = status.Nodes[2];
        switch (fault)
        {
            case "refused client" or "stray call":
                node.ClientRefusals.Add(new ClientRefusal { Client = "gateway/edge", IsStray = fault == "stray call" });
                break;
            case "expired client":
                node.ClientCertificates.Add(new ClientCertificateUse { State = ClientCertificateState.Refused });
                break;
            case "node down":
                node.Problem = "does not answer";
                break;
            case "node waits":
                node.WaitingFor = "its disk";
                break;
            case "suspect":
                status.Health.Findings.Add(new HealthFinding { Check = "worker-suspect", WorkerIds = { 2, 3 } });
                break;
            case "unsteady":
                status.Health.Findings.Add(new HealthFinding { Check = "worker-unsteady", WorkerIds = { 2 } });
                break;
            case "no workers":
                status.Counts.Workers = 0;
                break;
            case "leaderless":
                status.Counts.LeaderlessShards = 1;
                break;
            case "no majority":
                status.Health.Shards.Add(new HealthCount { Status = fault, Count = 1 });
                break;
            case "starting":
                status.Counts.LeaderlessShards = 2;
                status.Health.Findings.Add(new HealthFinding { Check = "shards-starting", Count = 2 });
                break;
            case "no shards":
                status.Counts.Shards = 0;
                break;
            default:
                status.Health.Workers.Add(new HealthCount { Status = fault, Count = 1 });
                break;
        }
    }
}
