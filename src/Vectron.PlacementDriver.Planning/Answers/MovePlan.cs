using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>The moves that the cluster needs. Creating a plan does not start any move.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="Hash">
/// SHA-256, in lower-case hex, of the moves and the shard epochs that they are based on. Equal hashes mean equal moves.
/// </param>
/// <param name="Moves">The moves, most urgent first.</param>
public sealed record MovePlan(long Revision, string Hash, ImmutableArray<MoveStart> Moves)
{
    /// <summary>Whether planning stopped early to limit its cost, so that more moves may be needed.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether planning left no budget for the health findings that explain why replicas stay.</summary>
    internal bool IsTooCostlyToExplain { get; init; }

    /// <inheritdoc cref="MovePlanning.Focus"/>
    internal ImmutableSortedSet<string>? Focus { get; init; }

    /// <summary>Plans the moves that could start now, ignoring any pauses that operators have set.</summary>
    public static MovePlan CreateForNextMoves(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: true, focus: null, cancellationToken);

    /// <summary>Plans all necessary moves, regardless of the limits on concurrent moves. The result may be partial.</summary>
    public static MovePlan CreateForAllMoves(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: false, focus: null, cancellationToken);

    /// <summary>
    /// Returns the input for a "what if" plan: a state in which the given workers are draining or down. Unknown ids
    /// are ignored.
    /// </summary>
    public static PlacementSnapshot CreateHypotheticalState(
        PlacementSnapshot snapshot, IReadOnlyCollection<ulong> drainingIds, IReadOnlyCollection<ulong> downIds)
    {
        var withDraining = HypotheticalState.WithDrainingWorkers(snapshot, drainingIds);
        return HypotheticalState.WithDownWorkers(withDraining, downIds);
    }

    /// <summary>Describes the moves that are needed after a change; empty if they are the same as before.</summary>
    /// <param name="before">The state before the change.</param>
    /// <param name="after">The state after the change.</param>
    /// <param name="collections">Those that the change concerns, on which large plans focus; null for all.</param>
    /// <param name="waitReasons">Receives the reasons for waits, with which some sentences end.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static ImmutableArray<string> DescribeChange(
        PlacementSnapshot before, PlacementSnapshot after, IEnumerable<string>? collections, List<string>? waitReasons,
        CancellationToken cancellationToken)
    {
        var focus = collections is null ? null : MovePlanning.ChooseFocus(before, collections);
        var plan = Create(after, enforcesMoveLimits: false, focus, cancellationToken);
        var mayDiffer = plan.IsPartial
            || plan.Hash != Create(before, enforcesMoveLimits: false, focus, cancellationToken).Hash;
        if (!mayDiffer)
        {
            return [];
        }

        var startsDrain = after.Workers.Values.Any(
            worker => worker.IsDraining && before.FindWorker(worker.Id) is { IsDraining: false });
        return startsDrain
            ? MovePlanDescriber.DescribeDryRunOfDrain(plan, after, waitReasons)
            : MovePlanDescriber.DescribeDryRun(plan, after, waitReasons);
    }

    /// <summary>Describes the plan in sentences.</summary>
    /// <param name="snapshot">The current state.</param>
    /// <param name="hypothetical">The state that the plan was made for, if that is not the real state.</param>
    /// <example>
    /// <code>
    /// plan.Describe(current);                    // the real plan
    /// plan.Describe(current, withWorker3Down);   // "what if worker 3 were down?"
    /// plan.Describe(afterDryRun, afterDryRun);   // a dry run, in which even the current state is not real
    /// </code>
    /// </example>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot, PlacementSnapshot? hypothetical = null) =>
        Describe(snapshot, hypothetical, waitReasons: null);

    /// <summary>Also adds the reasons for waits, with which some sentences end, to a list.</summary>
    public ImmutableArray<string> Describe(
        PlacementSnapshot snapshot, PlacementSnapshot? hypothetical, List<string>? waitReasons) =>
        hypothetical switch
        {
            null => MovePlanDescriber.DescribeReal(this, snapshot, waitReasons),
            _ when ReferenceEquals(snapshot, hypothetical) =>
                MovePlanDescriber.DescribeDryRun(this, after: snapshot, waitReasons),
            _ => MovePlanDescriber.DescribeWhatIf(this, real: snapshot, assumed: hypothetical, waitReasons),
        };

    private static MovePlan Create(
        PlacementSnapshot snapshot, bool enforcesMoveLimits, ImmutableSortedSet<string>? focus,
        CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot with { Pauses = [] }, enforcesMoveLimits, cancellationToken)
        {
            Focus = focus,
        };
        var moves = snapshot.Freeze is null ? MovePlanner.Plan(planning) : [];

        // When the budget runs out, a plan of all moves stops and is partial. A plan of the next moves still finishes.
        return new MovePlan(snapshot.Revision, ComputeHash(moves), moves)
        {
            IsPartial = planning.IsPartial,
            IsTooCostlyToExplain = planning.Budget.IsExhausted,
            Focus = focus,
        };
    }

    private static string ComputeHash(ImmutableArray<MoveStart> moves)
    {
        var text = new StringBuilder();
        foreach (var move in moves)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{move.ShardId} {move.Kind} {move.SourceId} {move.TargetId} {move.Epoch}\n");
        }

        var bytes = Encoding.UTF8.GetBytes(text.ToString());
        return Convert.ToHexStringLower(SHA256.HashData(bytes));
    }
}
