using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>A write says whether it changed anything, and the history says who asked for it.</summary>
public sealed class ChangeReportTests : ServiceFixture
{
    private OperationsService.OperationsServiceClient Operations => new(Server.Channel);

    [Fact]
    public async Task Repeat_ChangesNothing_ButARetryGetsTheFirstAnswer()
    {
        await AddWorkersAsync(2);
        var key = new Metadata { { "idempotency-key", "drain-1" } };
        var drain = new DrainWorkerRequest { WorkerId = "1" };

        (await GetChangedAsync(Client.DrainWorkerAsync(drain, key))).Should().Be("true");
        (await GetChangedAsync(Client.DrainWorkerAsync(drain, key))).Should().Be("true");
        (await GetChangedAsync(Client.DrainWorkerAsync(drain))).Should().Be("false");

        var history = await Operations.GetHistoryAsync(new GetHistoryRequest { WorkerId = "1" });
        history.Entries.Select(entry => (entry.ChangeKind, entry.By))
            .Should().Equal(("", ""), ("drain-begun", "anonymous at 127.0.0.1"));
    }

    [Fact]
    public async Task Rebalance_WithNothingToMove_ChangesNothing()
    {
        await AddWorkersAsync(2);

        (await GetChangedAsync(Client.RebalanceAsync(new RebalanceRequest()))).Should().Be("false");
    }

    private static async Task<string?> GetChangedAsync<T>(AsyncUnaryCall<T> call)
    {
        await call;
        return call.GetTrailers().GetValue("vectron-changed");
    }
}
