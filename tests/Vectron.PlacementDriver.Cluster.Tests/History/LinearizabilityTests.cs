using Vectron.PlacementDriver.Testing.History;
using static Vectron.PlacementDriver.Cluster.Tests.History.TestOperations;

namespace Vectron.PlacementDriver.Cluster.Tests.History;

/// <summary>
/// Tests the linearizability checker itself with valid and invalid histories. An "unknown write" is a write whose
/// outcome the client never learned.
/// </summary>
public sealed class LinearizabilityTests
{
    private static readonly LinearizabilityChecker<string> NameSetChecker = new(new NameSetModel());

    public static TheoryData<string, Operation[]> ValidHistories => new()
    {
        { "an empty history", [] },
        { "sequential calls", [Ok(1, 2, "create", "a", "created"), Ok(3, 4, "get", "a", "present"), Ok(5, 6, "delete", "a", "deleted"), Ok(7, 8, "get", "a", "absent")] },
        { "a concurrent read may see a write", [Ok(1, 9, "create", "a", "created"), Ok(2, 3, "get", "a", "present", 2)] },
        { "a concurrent read may miss a write", [Ok(1, 9, "create", "a", "created"), Ok(2, 3, "get", "a", "absent", 2)] },
        { "one of two concurrent creates wins", [Ok(1, 5, "create", "a", "exists"), Ok(2, 6, "create", "a", "created", 2)] },
        { "an unknown write took effect", [Unknown(1, "create", "a"), Ok(5, 6, "list", "", "a", 2)] },
        { "an unknown write never took effect", [Unknown(1, "create", "a"), Ok(5, 6, "list", "", "", 2)] },
        { "an unknown write took effect late", [Unknown(1, "create", "a"), Ok(5, 6, "get", "a", "absent", 2), Ok(7, 8, "get", "a", "present", 2)] },
        { "a failed write has no effect", [Failed(1, 2, "create", "a"), Ok(3, 4, "get", "a", "absent")] },
        { "a list shows a finished write but not a concurrent one", [Ok(1, 2, "create", "a", "created"), Ok(1, 9, "create", "b", "created", 2), Ok(3, 4, "list", "", "a", 3)] },
    };

    public static TheoryData<string, Operation[]> InvalidHistories => new()
    {
        { "a stale read", [Ok(1, 2, "create", "a", "created"), Ok(3, 4, "get", "a", "absent", 2)] },
        { "a lost write", [Ok(1, 2, "create", "a", "created"), Ok(3, 4, "create", "a", "created", 2)] },
        { "a read sees a name that was never created", [Ok(1, 2, "get", "a", "present")] },
        { "a later read sees an older state", [Ok(1, 20, "create", "a", "created"), Ok(2, 3, "get", "a", "present", 2), Ok(4, 5, "get", "a", "absent", 2)] },
        { "an unknown write that was undone", [Unknown(1, "create", "a"), Ok(3, 4, "get", "a", "present", 2), Ok(5, 6, "get", "a", "absent", 2)] },
        { "a failed write that took effect", [Failed(1, 2, "create", "a"), Ok(3, 4, "get", "a", "present")] },
        { "two concurrent creates of the same name both succeed", [Ok(1, 5, "create", "a", "created"), Ok(2, 6, "create", "a", "created", 2)] },
        { "a list shows the second write but not the first", [Ok(1, 2, "create", "a", "created"), Ok(3, 4, "create", "b", "created"), Ok(5, 6, "list", "", "b", 2)] },
        { "two lists that see two writes in different orders", [
            Ok(1, 20, "create", "a", "created"), Ok(1, 20, "create", "b", "created", 2),
            Ok(2, 3, "list", "", "a", 3), Ok(2, 3, "list", "", "b", 4)] },
        { "a write is visible before it was requested", [Ok(1, 2, "get", "a", "present"), Ok(3, 4, "create", "a", "created", 2)] },
    };

    [Theory]
    [MemberData(nameof(ValidHistories))]
    public void Check_ValidHistory_IsLinearizable(string description, Operation[] history) =>
        NameSetChecker.Check(history).Verdict.Should().Be(Verdict.Linearizable, description);

    [Theory]
    [MemberData(nameof(InvalidHistories))]
    public void Check_InvalidHistory_IsAViolation(string description, Operation[] history) =>
        NameSetChecker.Check(history).Verdict.Should().Be(Verdict.Violated, description);

    [Fact]
    public void Check_RandomShortHistories_AgreesWithBruteForce()
    {
        var random = new Random(7);
        var (validCount, invalidCount) = (0, 0);
        for (var round = 0; round < 3_000; round++)
        {
            var history = Enumerable.Range(0, 5).Select(_ => CreateRandomCall(random)).ToArray();
            var expected = IsLinearizableByBruteForce(history, new NameSetModel().InitialState, [.. history.Where(call => call.Outcome != Outcome.Failed)]);

            (NameSetChecker.Check(history).Verdict == Verdict.Linearizable).Should().Be(expected, string.Join("; ", history.AsEnumerable()));
            (validCount, invalidCount) = expected ? (validCount + 1, invalidCount) : (validCount, invalidCount + 1);
        }

        (validCount > 100 && invalidCount > 100).Should().BeTrue("the test needs more than 100 histories of each kind (valid: {0}, invalid: {1})", validCount, invalidCount);
    }

    [Fact]
    public void Check_RandomShortHistoriesWithLogPositions_AgreesWithBruteForce()
    {
        var random = new Random(8);
        var (validCount, invalidCount) = (0, 0);
        for (var round = 0; round < 3_000; round++)
        {
            var positions = Enumerable.Range(1, 5).OrderBy(_ => random.Next()).ToArray();
            var history = Enumerable.Range(0, 5).Select(_ => CreateRandomCall(random))
                .Select((call, i) => call.Name is "create" or "delete" && random.Next(3) > 0 ? call.WithLogPosition(positions[i]) : call).ToArray();
            var expected = IsLinearizableByBruteForce(history, new NameSetModel().InitialState, [.. history.Where(call => call.Outcome != Outcome.Failed)]);

            (NameSetChecker.Check(history).Verdict == Verdict.Linearizable).Should().Be(expected, string.Join("; ", history.AsEnumerable()));
            (validCount, invalidCount) = expected ? (validCount + 1, invalidCount) : (validCount, invalidCount + 1);
        }

        (validCount > 100 && invalidCount > 100).Should().BeTrue("the test needs more than 100 histories of each kind (valid: {0}, invalid: {1})", validCount, invalidCount);
    }

    [Fact]
    public void Check_SearchExceedsTheStepLimit_IsUndecided()
    {
        var calls = Enumerable.Range(0, 40).Select(i => Unknown(i, "create", $"n{i}", i)).Append(Ok(50, 51, "list", "", "nobody", 50));

        new LinearizabilityChecker<string>(new NameSetModel(), maxSteps: 1_000).Check(calls).Verdict.Should().Be(Verdict.Undecided);
    }

    [Fact]
    public void Check_ManyIdenticalCallsWithUnknownOutcomes_ReachesAVerdict()
    {
        var calls = Enumerable.Range(0, 200).Select(i => Unknown(i, i % 2 == 0 ? "create" : "delete", "a", i))
            .Append(Ok(300, 301, "list", "", "a", 500)).Append(Ok(302, 303, "list", "", "b", 500));

        NameSetChecker.Check(calls).Verdict.Should().Be(Verdict.Violated);
    }

    [Fact]
    public void HistoryChecker_ViolationInALongHistory_ReportsOnlyTheRelevantCalls()
    {
        var history = new List<Operation>();
        for (var i = 0; i < 60; i++)
        {
            history.Add(Ok(i * 10, (i * 10) + 3, i % 2 == 0 ? "create" : "delete", "a", i % 2 == 0 ? "created" : "deleted"));
            history.Add(Ok((i * 10) + 5, (i * 10) + 6, "get", "a", i % 2 == 0 ? "present" : "absent", 2));
        }

        history[41] = history[41] with { Response = history[41].Response == "present" ? "absent" : "present" };

        var (violations, undecided) = new HistoryChecker<string>(new NameSetModel()).Run(history);

        undecided.Should().BeEmpty();
        var violation = violations.Should().ContainSingle().Subject;
        violation.ViolatingOperation.Id.Should().Be(history[41].Id);
        violation.Operations.Should().OnlyContain(call => call.StartTimestamp <= history[41].EndTimestamp, "later calls are irrelevant to the violation");
        violation.Operations.Count(call => call.Name == "get").Should().Be(1, "reads that do not matter are left out");
        violation.ToString().Should().Contain($"! {history[41]}");
        var svg = TimelineSvg.Draw(violation);
        System.Xml.Linq.XDocument.Parse(svg).Root!.Name.LocalName.Should().Be("svg");
        svg.Should().Contain("#c00");
    }

    private static Operation CreateRandomCall(Random random)
    {
        var begin = random.Next(12);
        var name = random.Next(2) == 0 ? "a" : "b";
        var (call, response) = random.Next(4) switch
        {
            0 => ("create", random.Next(4) == 0 ? "exists" : "created"),
            1 => ("delete", random.Next(2) == 0 ? "deleted" : "absent"),
            2 => ("get", random.Next(2) == 0 ? "present" : "absent"),
            _ => ("list", new[] { "", "a", "b", "a,b" }[random.Next(4)]),
        };
        return random.Next(6) switch
        {
            0 when call is "create" or "delete" => Unknown(begin, call, name, random.Next(9)),
            1 => Failed(begin, begin + 3, call, name),
            _ => Ok(begin, begin + 1 + random.Next(5), call, call == "list" ? "" : name, response, random.Next(9)),
        };
    }

    // A reference implementation that tries every allowed order of the calls. A call must come after every call that
    // ended before it began, and after every call with an earlier log position. A call with an unknown outcome may be
    // left out, but then every call with a later log position must be left out too.
    private static bool IsLinearizableByBruteForce(Operation[] history, string state, List<Operation> remaining) =>
        remaining.TrueForAll(operation => operation.Outcome == Outcome.Unknown) || remaining.Exists(next =>
            remaining.TrueForAll(other => other.EndTimestamp >= next.StartTimestamp && !(other.LogPosition < next.LogPosition))
            && new NameSetModel().TryApply(state, next, out var nextState)
            && IsLinearizableByBruteForce(history, nextState, [.. remaining.Where(other => other.Id != next.Id)]));
}
