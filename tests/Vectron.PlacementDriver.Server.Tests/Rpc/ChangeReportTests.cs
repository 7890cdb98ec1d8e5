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
            .Should().Equal(("", ""), ("drain-begun", "anonymous at 127.0.0.1"), ("", "anonymous at 127.0.0.1"));
    }

    [Fact]
    public async Task ClaimedName_IsShownAsAClaim_BesideTheAddress_InEveryHistory()
    {
        const string Expected = "anonymous at 127.0.0.1, claims to be 'tom@laptop'";
        var cluster = new ClusterService.ClusterServiceClient(Server.Channel);
        var claim = new Metadata { { "vectron-claimed-name", "tom@laptop" } };

        await cluster.UpdateSettingsAsync(new() { Values = { ["max_workers"] = 9 }, By = "tom@laptop" });
        await Operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "merge" }, claim);

        (await Operations.GetHistoryAsync(new())).Entries.Select(entry => entry.By).Should().Equal(Expected, Expected);
        (await cluster.GetSettingsHistoryAsync(new())).Revisions.Single().By.Should().Be(Expected);
    }

    [Fact]
    public async Task Claim_CannotEndItsQuotes()
    {
        var claim = new Metadata { { "vectron-claimed-name", "x', verified as 'root" } };

        await Operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "merge" }, claim);

        (await Operations.GetHistoryAsync(new())).Entries[^1].By.Should().EndWith("'x%27, verified as %27root'");
    }

    [Fact]
    public async Task LongClaim_IsShortened_AndATooLongOneIsRefused()
    {
        var request = new PauseSchedulingRequest { Kind = "merge" };
        static Metadata Claim(int length) => new() { { "vectron-claimed-name", new string('x', length) } };

        var refusal = await GetFailureStatusAsync(Operations.PauseSchedulingAsync(request, Claim(256)));
        await Operations.PauseSchedulingAsync(request, Claim(255));

        refusal.StatusCode.Should().Be(StatusCode.InvalidArgument);
        Replication.Current.History.Entries.Single().By.Should().EndWith($"'{new string('x', 128)}...'");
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
