using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>A write says whether it changed anything, and the history says who asked for it.</summary>
public sealed class ChangeReportTests : ServiceFixture
{
    private OperationsService.OperationsServiceClient Operations => new(Server.Channel);

    [Fact]
    public async Task Repeat_ChangesNothing_ButARetryGetsTheFirstAnswer()
    {
        await StartAtLevelAsync(FeatureLevels.Newest);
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
        await StartAtLevelAsync(FeatureLevels.Newest);

        (await GetChangedAsync(Client.RebalanceAsync(new RebalanceRequest()))).Should().Be("false");
    }

    [Fact]
    public async Task Write_BelowLevel12_NamesNoCaller_AndDoesNotGuess()
    {
        await StartAtLevelAsync(FeatureLevels.OldestServed);

        var changed = await GetChangedAsync(Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" }));

        changed.Should().BeNull();
        Replication.Current.History.Entries[^1].By.Should().BeNull();
    }

    private async Task StartAtLevelAsync(int level)
    {
        Replication.MaxFeatureLevel = level;
        Replication.Restore(Replication.Current with { FeatureLevel = level });
        await AddWorkersAsync(2);
    }

    private static async Task<string?> GetChangedAsync<T>(AsyncUnaryCall<T> call)
    {
        await call;
        return call.GetTrailers().GetValue("vectron-changed");
    }
}
