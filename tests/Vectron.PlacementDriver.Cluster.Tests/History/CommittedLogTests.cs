using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cluster.Tests.Faults;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.History;
using Vectron.PlacementDriver.Testing.Processes;
using static Vectron.PlacementDriver.Cluster.Tests.History.TestOperations;

namespace Vectron.PlacementDriver.Cluster.Tests.History;

/// <summary>
/// Checks call histories against the committed log. An "unknown write" is a write whose outcome the client never
/// learned. The log reveals these outcomes, so the check can find more violations.
/// </summary>
public sealed class CommittedLogTests
{
    private static readonly HistoryChecker<string> NameSetChecker = new(new NameSetModel());

    /// <summary>
    /// Each row has a description, a history and a log. Each log line is a write's idempotency key followed by its
    /// outcome, such as "k1 created".
    /// </summary>
    public static TheoryData<string, Operation[], string[]> ValidHistories => new()
    {
        { "an empty history", [], [] },
        { "the responses match the log", [Ok(1, 2, "create", "a", "created").WithKey("k1"), Ok(3, 4, "create", "a", "exists").WithKey("k2")], ["k1 created", "k2 exists"] },
        { "an unknown write was committed", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "present", 2)], ["k1 created"] },
        { "an unknown write was committed after the read", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "absent", 2)], ["k1 created"] },
        { "an unknown write was never committed", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "absent", 2)], [] },
        { "an unknown write was refused", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "absent", 2)], ["k1 refused"] },
        { "a failed write is not in the log", [Failed(1, 2, "create", "a").WithKey("k1")], [] },
        { "a failed write is logged as refused", [Failed(1, 2, "create", "a").WithKey("k1")], ["k1 refused"] },
        { "concurrent writes may be logged in either order", [Ok(1, 9, "create", "a", "created").WithKey("k1"), Ok(2, 8, "delete", "a", "absent", 2).WithKey("k2")], ["k2 absent", "k1 created"] },
    };

    /// <summary>The last column is true if the violation can only be found with the log.</summary>
    public static TheoryData<string, Operation[], string[], bool> InvalidHistories => new()
    {
        { "a read misses an unknown write that was committed", [
            Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "create", "b", "created", 2).WithKey("k2"), Ok(5, 6, "get", "a", "absent", 2)],
            ["k1 created", "k2 created"], true },
        { "a read sees a write that is not in the log", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "present", 2)], [], true },
        { "a read sees a write that was refused", [Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "get", "a", "present", 2)], ["k1 refused"], true },
        { "an acknowledged write is not in the log", [Ok(1, 2, "create", "a", "created").WithKey("k1")], [], true },
        { "an acknowledged write is logged as refused", [Ok(1, 2, "create", "a", "created").WithKey("k1")], ["k1 refused"], true },
        { "a write reported as failed is in the log", [Failed(1, 2, "create", "a").WithKey("k1")], ["k1 created"], true },
        { "the response differs from the logged outcome", [Unknown(1, "create", "a", 2).WithKey("k1"), Ok(1, 5, "create", "a", "created").WithKey("k2")], ["k1 created", "k2 exists"], true },
        { "sequential writes are logged in reverse order", [Ok(1, 2, "create", "a", "created").WithKey("k1"), Ok(3, 4, "create", "b", "created").WithKey("k2")], ["k2 created", "k1 created"], true },
        { "an unknown write starts after another write has finished, but is logged first", [Ok(1, 2, "create", "a", "created", 2).WithKey("k1"), Unknown(3, "create", "b").WithKey("k2")], ["k2 created", "k1 created"], true },
        { "a stale read is detected even without the log", [Ok(1, 2, "create", "a", "created").WithKey("k1"), Ok(3, 4, "get", "a", "absent", 2)], ["k1 created"], false },
    };

    [Theory]
    [MemberData(nameof(ValidHistories))]
    public void HistoryCheck_HistoryConsistentWithTheLog_FindsNoViolation(string description, Operation[] history, string[] log) =>
        FindViolations(history, log).Should().BeEmpty(description);

    [Theory]
    [MemberData(nameof(InvalidHistories))]
    public void HistoryCheck_HistoryThatContradictsTheLog_FindsAViolation(string description, Operation[] history, string[] log, bool isFoundOnlyWithLog)
    {
        FindViolations(history, log).Should().NotBeEmpty(description);
        (NameSetChecker.Run(history).Violations.IsEmpty).Should().Be(isFoundOnlyWithLog, description);
    }

    [Fact]
    public void HistoryCheck_ManyWritesWithUnknownOutcomes_ReachesAVerdictOnlyWithTheLog()
    {
        // Without the log, the checker has too many possible orders to try. With the log, only one order is possible.
        Operation[] history = [
            .. Enumerable.Range(0, 40).Select(i => Unknown(i, "create", $"n{i}", i).WithKey($"k{i}")),
            Ok(50, 51, "list", "", string.Join(',', Enumerable.Range(0, 20).Select(i => $"n{i}").Order(StringComparer.Ordinal)), 50)];
        string[] log = [.. Enumerable.Range(0, 40).Select(i => $"k{i} created")];
        var checker = new LinearizabilityChecker<string>(new NameSetModel(), maxSteps: 10_000);

        checker.Check(history.Reverse()).Verdict.Should().Be(Verdict.Undecided, "the check needs the log to finish");
        var (resolvedHistory, resolvedCount, contradictions) = ParseLog(log).ResolveOutcomes(history);

        contradictions.Should().BeEmpty();
        resolvedCount.Should().Be(40);
        checker.Check(resolvedHistory).Verdict.Should().Be(Verdict.Linearizable);
        checker.Check(resolvedHistory.Add(Ok(52, 53, "list", "", "n3", 50))).Verdict.Should().Be(Verdict.Violated);
    }

    [Fact]
    public void HistoryCheck_ViolationInvolvingAWriteWithUnknownOutcome_ShowsItsLogPosition()
    {
        var (history, _, _) = ParseLog(["k1 created", "k2 created"]).ResolveOutcomes([
            Unknown(1, "create", "a").WithKey("k1"), Ok(3, 4, "create", "b", "created", 2).WithKey("k2"), Ok(5, 6, "get", "a", "absent", 2)]);

        var violation = NameSetChecker.Run(history).Violations.Should().ContainSingle().Subject;

        violation.ToString().Should().Contain("create(a)").And.Contain("(write 0 of the log)").And.Contain("! #");
        violation.ViolatingOperation.Name.Should().Be("get");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ReadAsync_DataDirectoryOfAKilledNode_IncludesWritesFromBeforeTheSnapshot()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h", "-snapshot-interval", "1000");
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        await CreateCollectionAsync(node, "a", "create/1");
        var createDuplicate = () => CreateCollectionAsync(node, "a", "create/2");
        (await createDuplicate.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.AlreadyExists);
        await ProcessCluster.WriteUntilIndexAsync(node, 1_500);
        await Eventually.TrueAsync(
            () => Task.FromResult(Directory.EnumerateFiles(Path.Combine(cluster.GetDataDirectory(node), "snapshots"), "*.snapshot").Any()),
            () => "a snapshot should be written");
        await node.Client.DeleteCollectionAsync(new() { Name = "a" }, new Metadata { { "idempotency-key", "delete/3" } });
        var index = (await node.GetStateAsync()).GetProperty("appliedIndex").GetInt64();
        await node.KillAsync();

        var log = await CommittedLog.ReadAsync(cluster.GetDataDirectory(node), index, HistoryClients.MapOutcomeToResponse);
        var (history, resolvedCount, contradictions) = log.ResolveOutcomes([
            Unknown(1, "delete", "a").WithKey("delete/3"), Unknown(2, "create", "a").WithKey("create/1"), Unknown(3, "create", "a").WithKey("create/2"),
            Unknown(4, "create", "a").WithKey("create/4"), Failed(5, 6, "delete", "a").WithKey("delete/3")]);

        history.Select(call => (call.Outcome, call.Response, call.LogPosition)).Should().Equal(
            (Outcome.Ok, "deleted", 2), (Outcome.Ok, "created", 0), (Outcome.Ok, "exists", 1), (Outcome.Failed, "", null), (Outcome.Failed, "", null));
        resolvedCount.Should().Be(4);
        contradictions.Should().ContainSingle().Which.Should().Contain($"reported as not written, but the log holds it at index {index}");
        log.ResolveOutcomes([Failed(1, 2, "create", "a").WithKey("create/1")]).Contradictions.Should().ContainSingle()
            .Which.Should().EndWith("before its snapshot");
    }

    private static async Task CreateCollectionAsync(DriverProcess node, string name, string key) =>
        await node.Client.CreateCollectionAsync(new() { Name = name, Dimension = 4 }, new Metadata { { "idempotency-key", key } });

    private static string[] FindViolations(Operation[] history, string[] log)
    {
        var (resolvedHistory, _, contradictions) = ParseLog(log).ResolveOutcomes(history);
        resolvedHistory.Should().NotContain(operation => operation.Outcome == Outcome.Unknown && operation.IdempotencyKey != null);
        return [.. contradictions, .. NameSetChecker.Run(resolvedHistory).Violations.Select(violation => violation.ToString())];
    }

    private static CommittedLog ParseLog(string[] log) => new(log.Select((line, position) => (Line: line.Split(' '), position)).ToImmutableDictionary(
        entry => entry.Line[0],
        entry => entry.Line[1] == "refused"
            ? new CommittedWrite(entry.position, entry.position + 10, Outcome.Failed, Response: null)
            : new CommittedWrite(entry.position, entry.position + 10, Outcome.Ok, entry.Line[1])));
}
