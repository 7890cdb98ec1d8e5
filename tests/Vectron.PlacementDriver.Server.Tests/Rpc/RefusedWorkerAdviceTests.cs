using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RefusedWorkerAdviceTests : ServiceFixture
{
    [Theory]
    [InlineData("worker/w:2", 2, "renew the expired certificates")]
    [InlineData("worker/other:2", 1000, "renew the expired certificates")]
    [InlineData("worker/other:2", 2, "check the network")]
    [InlineData("gateway/edge", 1000, "check the network")]
    public async Task CommonCause_AdvisesARenewal_OnlyIfItsWorkersMayBeRefused(string client, int count, string advice)
    {
        await Client.RegisterWorkerAsync(new() { GrpcAddress = "w:1", RaftAddress = "w:2" });
        var refusal = new ClientCertificateUse { Identity = client, State = ClientCertificateState.Refused };
        var finding = new HealthFinding
        {
            Check = "common-cause",
            Advice = "check the network",
            Count = count,
            WorkerIds = { 1UL, 2UL },
        };
        var status = new GetClusterStatusResponse
        {
            Nodes = { new NodeStatus { Member = true, ClientCertificates = { refusal } } },
            Health = new() { Findings = { finding } },
        };

        ClusterDescription.CorrectAdviceForRefusedWorkers(status, Replication.Current);

        finding.Advice.Should().StartWith(advice);
    }
}
