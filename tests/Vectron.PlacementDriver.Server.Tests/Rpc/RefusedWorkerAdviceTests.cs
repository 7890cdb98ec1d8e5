using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RefusedWorkerAdviceTests : ServiceFixture
{
    [Theory]
    [InlineData("worker/w:2", 1, 1, "renew the expired certificates")]
    [InlineData("worker/w:2", 7, 1000, "renew the expired certificates")]
    [InlineData("worker/w:2", 7, 1, "check the network")]
    [InlineData("worker/other:2", 1, 1000, "check the network")]
    [InlineData("gateway/edge", 1, 1000, "check the network")]
    public async Task CommonCause_AdvisesARenewal_OnlyIfItsWorkersMayBeRefused(
        string client, ulong listedId, int count, string advice)
    {
        var finding = CreateError("common-cause", listedId);
        finding.Count = count;

        RefusedWorkers.RelateFindings(CreateStatus([finding], Refuse(client)), await GetStateWithSilentWorkerAsync());

        finding.Advice.Should().StartWith(advice);
    }

    [Theory]
    [InlineData("", "their certificates have expired: worker/w:2 at *", "its certificate")]
    [InlineData("CN=mid", "the certificate of the authority 'CN=mid' expired at *", "its authority's certificate")]
    public async Task ExpiredCertificate_ComesBeforeTheSilenceAndItsSymptoms(
        string authority, string reason, string advice)
    {
        HealthFinding[] symptoms = [CreateError("shards-leaderless", 1), CreateError("worker-down", 1)];
        var status = CreateStatus(symptoms, Refuse("gateway/edge", "CN=other"), Refuse("worker/w:2", authority));

        RefusedWorkers.RelateFindings(status, await GetStateWithSilentWorkerAsync());

        var findings = ClusterVerdict.GetFindings(status.Health).ToArray();
        findings.Select(finding => finding.Check)
            .Should().Equal("certificate", "worker-down", "shards-leaderless", "certificate");
        findings[0].Problem.Should().Match($"clients were refused because {reason}. That is why worker 1 is silent");
        findings[1].Advice.Should().StartWith($"{advice} has expired").And.Contain("Do not restart");
        findings[3].Problem.Should().EndWith("gateway/edge");
    }

    [Theory]
    [InlineData(NodeLimit.WorkerRate, "w:2", false, "client-limited")]
    [InlineData(NodeLimit.WorkerRate, "other:2", true, "worker-down")]
    [InlineData(NodeLimit.Connections, "", true, "client-limited")]
    [InlineData(NodeLimit.Connections, "", false, "worker-down")]
    public async Task Limit_ComesBeforeTheSilence_OnlyIfItMayKeepThatWorkerOut(
        NodeLimit limit, string raftAddress, bool isLasting, string firstCheck)
    {
        var status = CreateStatus([CreateError("worker-down", 1)]);
        status.Nodes[0].LimitRefusals.Add(
            new LimitRefusal { Limit = limit, WorkerRaftAddress = raftAddress, IsLasting = isLasting });
        status.Health.NodeFindings.AddRange(Findings.OfCheck(Checks.ClientLimited, LimitedClientChecker.Check(status)));

        RefusedWorkers.RelateFindings(status, await GetStateWithSilentWorkerAsync());

        ClusterVerdict.GetFindings(status.Health).First().Check.Should().Be(firstCheck);
    }

    private static HealthFinding CreateError(string check, ulong workerId) => new()
    {
        Check = check,
        Severity = "error",
        Degrades = true,
        Advice = "check the network",
        WorkerIds = { workerId },
    };

    private static ClientCertificateUse Refuse(string identity, string authority = "") =>
        new() { Identity = identity, State = ClientCertificateState.Refused, ExpiringAuthority = authority };

    private static GetClusterStatusResponse CreateStatus(
        HealthFinding[] findings, params ClientCertificateUse[] refusals)
    {
        var status = new GetClusterStatusResponse
        {
            Nodes = { new NodeStatus { Member = true, ClientCertificates = { refusals } } },
            Health = new() { Findings = { findings } },
        };
        status.Health.NodeFindings.AddRange(
            Findings.OfCheck(Checks.Certificate, ClientCertificateChecker.Check(status)));
        return status;
    }

    private async Task<PlacementSnapshot> GetStateWithSilentWorkerAsync()
    {
        await Client.RegisterWorkerAsync(new() { GrpcAddress = "w:1", RaftAddress = "w:2" });
        var state = Replication.Current;
        return state with { Workers = state.Workers.SetItem(1, state.Workers[1] with { Healthy = false }) };
    }
}
