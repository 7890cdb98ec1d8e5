using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.History;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

public sealed class StaleRoutesTests
{
    private const string Name = "docs";

    private static readonly GetCollectionStatusRequest StatusRequest = new() { Name = Name };

    [Fact]
    [Trait("Category", "Long")]
    public async Task History_OfANodeThatIsCutOff_IsLinearizableOnlyWithoutItsStaleAnswers()
    {
        await using var cluster = await FaultTestCluster.CreateAsync(asRoot: false, "-stale-routes", "10m");
        var (cutOff, other) = (await cluster.GetRandomFollowerAsync(new Random(1)), await cluster.GetLeaderAsync());
        await ProcessCluster.EnrollWorkerViaAsync(other.Process);
        var history = new HistoryRecorder();
        await RecordWriteAsync(
            history, "create", "created", key => other.Process.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = Name, Dimension = 4 }, key).ResponseAsync);
        await Eventually.ResultAsync(() => cutOff.Process.Client.GetCollectionStatusAsync(StatusRequest).RejectStaleAsync(), _ => true);

        cutOff.Proxy!.ShouldRefuseConnections = true;
        cutOff.Proxy.BreakConnections();
        await Eventually.ResultAsync(cutOff.Process.GetStateAsync, state => state.GetProperty("role").GetString() == "candidate");
        await RecordWriteAsync(
            history, "delete", "deleted", key => other.Process.Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = Name }, key).ResponseAsync);
        var read = history.Begin(client: 1, Name, "get", Name);
        using var call = cutOff.Process.Client.GetCollectionStatusAsync(StatusRequest);
        await call;

        read.RecordSuccess("present");
        FindViolations(history).Should().ContainSingle("the deleted collection was still listed");

        await FluentActions.Awaiting(call.RejectStaleAsync).Should().ThrowAsync<RpcException>();
        read.RecordFailure();
        FindViolations(history).Should().BeEmpty();
    }

    private static Violation[] FindViolations(HistoryRecorder history) => [.. new HistoryChecker<string>(new NameSetModel()).Run(history.Operations).Violations];

    // The idempotency key makes it safe to repeat the write after an election.
    private static async Task RecordWriteAsync<T>(HistoryRecorder history, string operation, string response, Func<Metadata, Task<T>> send)
    {
        var call = history.Begin(client: 0, Name, operation, Name);
        await Eventually.ResultAsync(() => send(new Metadata { { "idempotency-key", operation } }), _ => true);
        call.RecordSuccess(response);
    }
}
