using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// Runs the scrubs that the driver needs before it removes surplus replicas, which are those beyond the replication
/// factor. A shard without writes needs only one scrub. Writes make a scrub's result expire, so a busy shard needs a
/// new scrub for each removal.
/// </summary>
/// <remarks>
/// <c>placement set</c> changes the rules and then calls <see cref="ScrubOnceAsync"/>, or with <c>--wait</c>
/// <see cref="ScrubUntilRemovedAsync"/>, whose wait is <see cref="RescrubUntilRemovedAsync"/>. Every scrub adds its
/// results to this object. A scrub that may have crashed a worker stops early and sets <see cref="StopReason"/>. No
/// further scrub runs after that, because it could crash a second worker. A caller that may not record a scrub, such as
/// a tenant-admin, runs none, and leaves that to the scrubber.
/// </remarks>
internal sealed class RemovalScrub(
    PlacementDriverClient client, string collection, ScrubOptions options, TimeProvider time)
{
    // The wait fails once all removals have been blocked for more than this many rounds in a row. A shorter block is
    // normal, because a change of members makes copies unreadable for a moment.
    private const int MaxBlockedRounds = 10;

    // This pause is long enough for heartbeats to report a recent write to the driver, and to deliver a new shard
    // epoch to the workers.
    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(6);

    private readonly Scrubber scrubber = new(client, options, time);
    private readonly List<string> warnings = [];
    private readonly List<CopyResult> problems = [];
    private bool? mayRecordScrubs;

    /// <summary>Runs the <c>Poll</c> of a change with a progress display and a time limit.</summary>
    public delegate Task<(ExitCode Code, string Message)> PollRunner(ChangeCommand.Result change);

    /// <summary>A sentence about the first scrub; null if none was needed.</summary>
    public string? Summary { get; private set; }

    /// <summary>The problems that the scrubs found, and the removals that are still waiting.</summary>
    public IEnumerable<string> Warnings =>
        problems.DistinctBy(copy => copy.WorkerId).Select(copy => copy.Describe()).Concat(warnings);

    /// <summary>Describes the search that may have crashed a worker; null if no scrub stopped early.</summary>
    public string? StopReason { get; private set; }

    private bool MayHaveCrashedWorker => StopReason is not null;

    /// <summary>Whether an earlier <c>--accept-loss</c> still allows removals without a scrub.</summary>
    public async Task<bool> IsWaivedAsync(CancellationToken cancellationToken)
    {
        var shards = await ListSurplusAsync(cancellationToken);
        return shards.Any(shard => shard.SurplusCheck == SurplusCheck.Waived);
    }

    /// <summary>Scrubs the shards with surplus replicas once, and warns about removals that still wait.</summary>
    /// <returns>Done, unless the scrub stopped early.</returns>
    public async Task<ExitCode> ScrubOnceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunFirstScrubAsync(cancellationToken);
            await WarnAboutWaitingRemovalsAsync(cancellationToken);
        }
        catch (PlacementDriverException failure)
        {
            WarnAboutFailedCall(failure);
        }

        return MayHaveCrashedWorker ? ExitCode.No : ExitCode.Done;
    }

    /// <summary>Scrubs the shards with surplus replicas, and keeps doing so until those replicas are gone.</summary>
    /// <returns>Done if the surplus replicas are gone, and no scrub stopped early.</returns>
    public async Task<ExitCode> ScrubUntilRemovedAsync(PollRunner runPoll, CancellationToken cancellationToken)
    {
        var code = ExitCode.No;
        try
        {
            await RunFirstScrubAsync(cancellationToken);
            if (!MayHaveCrashedWorker)
            {
                code = await RescrubWithTimeLimitAsync(runPoll);
            }

            await WarnAboutWaitingRemovalsAsync(cancellationToken);
        }
        catch (PlacementDriverException failure)
        {
            WarnAboutFailedCall(failure);
        }

        // The first scrub or any later one may have stopped early.
        return MayHaveCrashedWorker ? ExitCode.No : code;
    }

    private async Task<ExitCode> RescrubWithTimeLimitAsync(PollRunner runPoll)
    {
        var change = new ChangeCommand.Result("the rules are set", ProgressLabel: "shards with surplus replicas")
        {
            Poll = RescrubUntilRemovedAsync,
        };
        var (code, message) = await runPoll(change);
        if (code != ExitCode.Done)
        {
            warnings.Add(message);
        }

        return code;
    }

    /// <summary>Repeats expired scrubs until the surplus replicas are gone, or their removal is stuck.</summary>
    public async Task<(ExitCode Code, string Message)> RescrubUntilRemovedAsync(
        Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        var blockedRounds = 0;
        while (true)
        {
            var shards = await ListSurplusAsync(cancellationToken);
            if (shards.IsEmpty)
            {
                return (ExitCode.Done, Message: "");
            }

            reportRemaining(shards.Length);

            // A pause may be lifted, and a silent worker may return.
            var isPaused = await AreRemovalsPausedAsync(cancellationToken);
            var hasSilentCopy = shards.Any(shard => shard.Copies.Any(copy => !copy.TakesPart));
            var isStuck = !isPaused && !hasSilentCopy && shards.All(IsRemovalBlocked);

            // The scrubber may take longer than these rounds to get to a scrub that is due.
            var awaitsScrubber = shards.Any(shard => shard.SurplusCheck == SurplusCheck.Due)
                && !await MayRecordScrubsAsync(cancellationToken);
            blockedRounds = isStuck && !awaitsScrubber ? blockedRounds + 1 : 0;
            if (MayHaveCrashedWorker || blockedRounds > MaxBlockedRounds)
            {
                return (ExitCode.No, "the rules are set, but the removals cannot go on now");
            }

            // If this scrub stops early, the next round still looks whether the replicas are gone before it gives up.
            if (!isPaused)
            {
                await RepeatDueScrubsAsync(shards, cancellationToken);
            }

            await Task.Delay(RoundPause, time, cancellationToken);
        }
    }

    private static bool IsRemovalBlocked(ShardCopies shard) => shard.RemovalObstacle.Length > 0;

    private async Task RunFirstScrubAsync(CancellationToken cancellationToken)
    {
        var shards = (await ListOverfullAsync(cancellationToken))
            .Where(shard => (shard.HasSurplus || shard.MayAwaitProof) && NeedsFirstScrub(shard.Copies))
            .Select(shard => shard.Copies)
            .ToImmutableArray();
        if (shards.IsEmpty)
        {
            return;
        }

        if (!await MayRecordScrubsAsync(cancellationToken))
        {
            Summary = "The scrub is left to the scrubber, because your role may not record one.";
            return;
        }

        var report = await scrubber.RunWithProgressAsync(shards, cancellationToken);
        Summary = $"A scrub compared {report.DescribeSample()}. A sample can miss a small loss.";
        problems.AddRange(report.GetProblems());
        if (!report.EmptyShardIds.IsEmpty)
        {
            warnings.Add($"nothing was compared in {report.DescribeEmptyShards()}: no replica returned a vector");
        }

        if (report.RecordFailure is not null)
        {
            warnings.Add($"the driver could not record the scrub: {report.RecordFailure}");
        }

        StopReason = report.StopReason;
    }

    private async Task<bool> MayRecordScrubsAsync(CancellationToken cancellationToken) =>
        mayRecordScrubs ??= (await client.Admin.DescribeCallerAsync(null, cancellationToken)).Value.MayRecordScrubs;

    private static bool NeedsFirstScrub(ShardCopies shard)
    {
        if (shard.SurplusCheck == SurplusCheck.Waived)
        {
            return false;
        }

        // Copies that count as complete need no scrub, unless the driver asks for one or blocks the removal.
        return !shard.KnownComplete || shard.SurplusCheck == SurplusCheck.Due || IsRemovalBlocked(shard);
    }

    private async Task RepeatDueScrubsAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        var dueShards = shards.Where(shard => shard.SurplusCheck == SurplusCheck.Due).ToImmutableArray();
        if (dueShards.IsEmpty || !await MayRecordScrubsAsync(cancellationToken))
        {
            return;
        }

        var report = await scrubber.RunAsync(dueShards, reportRemaining: _ => { }, cancellationToken);

        // Unchecked copies are expected here, because each removal makes copies unreadable for a moment.
        problems.AddRange(report.GetProblems().Where(copy => copy.Status != CopyStatus.Unchecked));
        StopReason = report.StopReason;
    }

    private async Task WarnAboutWaitingRemovalsAsync(CancellationToken cancellationToken)
    {
        if (MayHaveCrashedWorker)
        {
            warnings.Add("removals wait for a scrub, but another scrub may crash another worker");
            return;
        }

        var shards = await ListSurplusAsync(cancellationToken);
        var blocked = shards.Where(IsRemovalBlocked).ToArray();
        if (blocked.Length > 0)
        {
            warnings.Add($"the removal waits in {Plural.Of(blocked.Length, "shard")}: {blocked[0].RemovalObstacle}");
        }

        var unblocked = shards.Where(shard => !IsRemovalBlocked(shard)).ToArray();
        if (unblocked.Length > 0)
        {
            var id = unblocked[0].ShardId;

            // The last two sentences of an explanation describe the shard's move and what the move waits for.
            var explanation = await client.Admin.ExplainShardAsync(new() { ShardId = id }, null, cancellationToken);
            warnings.Add($"surplus replicas remain in {Plural.Of(unblocked.Length, "shard")}, such as shard {id}. "
                + string.Join(' ', explanation.Value.Sentences.TakeLast(2)));
        }

        var dependsOnScrubs = shards.Any(shard => shard.SurplusCheck is SurplusCheck.Due or SurplusCheck.Done);
        if (dependsOnScrubs)
        {
            var need = await MayRecordScrubsAsync(cancellationToken)
                ? "writes make a scrub expire, so busy shards need this command with --wait, or"
                : "the removals need";
            warnings.Add($"{need} a running scrubber ('vectron-pd scrub --all --follow')");
        }
    }

    private void WarnAboutFailedCall(PlacementDriverException failure) =>
        warnings.Add($"the change is accepted, but removals may wait; see 'vectron-pd doctor': {failure.Message}");

    private async Task<bool> AreRemovalsPausedAsync(CancellationToken cancellationToken)
    {
        var scheduling = await SchedulingReader.FetchPausesAndFreezeAsync(client.Admin, cancellationToken);
        var isFrozen = scheduling.Freeze is not null;

        // The driver removes surplus replicas as part of its repairs.
        return isFrozen || scheduling.Pauses.Any(pause => pause.Kind == "repair");
    }

    private async Task<ImmutableArray<ShardCopies>> ListSurplusAsync(CancellationToken cancellationToken) =>
    [
        .. (await ListOverfullAsync(cancellationToken)).Where(shard => shard.HasSurplus).Select(shard => shard.Copies),
    ];

    // Reads the factor each time, because another operator may change it.
    private async Task<OverfullShard[]> ListOverfullAsync(CancellationToken cancellationToken)
    {
        var rules = await client.Admin.GetPlacementAsync(new() { Collection = collection }, null, cancellationToken);
        var factor = rules.Value.ReplicationFactor;
        var listing = await CopyListing.ReadAsync(client.Admin, new() { Collection = collection }, cancellationToken);
        var shards = listing.Shards.Where(shard => CountReplicas(shard) > factor).ToArray();
        if (shards.Length == 0)
        {
            return [];
        }

        // The listing does not show moves.
        var picture = await client.GetPictureAsync(new() { Collection = collection }, null, cancellationToken);
        return
        [
            .. shards.Where(shard => picture.Shards.ContainsKey(shard.ShardId))
                .Select(shard => new OverfullShard(shard, picture.Shards[shard.ShardId], factor)),
        ];
    }

    private static int CountReplicas(ShardCopies shard) => shard.Copies.Count(copy => !copy.SearchOnly);
}
