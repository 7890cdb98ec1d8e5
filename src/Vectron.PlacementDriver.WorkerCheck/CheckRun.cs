using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Recipes;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>Runs the recipes for the changes that were asked for, and combines their verdicts.</summary>
internal sealed class CheckRun(string program, IReadOnlySet<int> asked, KeptLogs logs)
{
    private readonly SortedDictionary<int, ChangeResult> results = [];

    /// <summary>Runs the trial start and the recipes.</summary>
    /// <param name="report">Gets the result of each change as soon as its last recipe has ended.</param>
    /// <param name="stop">Ends the run. Its workers and folders are gone before the cancellation is thrown.</param>
    public async Task<CheckSummary> RunAsync(Action<ChangeResult> report, CancellationToken stop)
    {
        var capabilities = await TrialStart.RunAsync(program, logs, stop);
        var applicable = GetApplicableChanges(capabilities);
        var due = asked.Intersect(applicable).ToHashSet();
        var remaining = new Queue<Recipe>(Recipe.CreateAll().Where(recipe => due.Overlaps(recipe.Changes)));
        while (remaining.TryDequeue(out var recipe))
        {
            foreach (var result in await RunRecipeAsync(recipe, stop))
            {
                var worst = result.OrWorse(results.GetValueOrDefault(result.Change));
                results[result.Change] = worst;
                var isFinal = !remaining.Any(later => later.Changes.Contains(result.Change));
                if (isFinal && IsListed(worst))
                {
                    report(worst);
                }
            }
        }

        return new CheckSummary([.. results.Values.Where(IsListed)])
        {
            AnnouncesFullSnapshots = capabilities.Contains(CapabilitiesRecipe.FullSnapshots),
            IsPartial = due.Count < applicable.Length,
            LogFolder = logs.Folder,
        };
    }

    // A full run skips a change that the build does not announce. A choice of changes must not pass without it.
    private int[] GetApplicableChanges(IReadOnlyList<string> capabilities)
    {
        var changes = RecommendedChange.All.ToLookup(change => change.AppliesTo(capabilities));
        var isChoice = asked.Count < RecommendedChange.All.Count;
        if (isChoice && changes[false].FirstOrDefault(change => asked.Contains(change.Number)) is { } missing)
        {
            throw new UnusableProgramException(
                $"{program} does not announce {missing.Capability}, so change {missing.Number} cannot be checked");
        }

        return [.. changes[true].Select(change => change.Number)];
    }

    // Each recipe gets a lab of its own, because a worker replays a write that crashed it at every start.
    private async Task<IReadOnlyList<ChangeResult>> RunRecipeAsync(Recipe recipe, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            await using var lab = await WorkerLab.OpenAsync(program, stop);
            var judge = new Judge(recipe.Changes);
            var failure = await TryRecipeAsync(recipe, lab, judge);
            await lab.StopWorkersAsync();

            // Ctrl+C reaches the workers too, and their exit is then no result.
            stop.ThrowIfCancellationRequested();
            if (failure is not null && attempt < WorkerLab.MaxAttempts && lab.HasLostPort())
            {
                continue;
            }

            if (lab.DescribeFullDisk() is { } reason)
            {
                return [.. recipe.Changes.Select(change => new ChangeResult(change, ChangeVerdict.Untested, reason))];
            }

            var verdicts = judge.Conclude(failure);
            if (verdicts.Any(result => IsListed(result) && result.Verdict != ChangeVerdict.Works))
            {
                logs.Keep(lab, $"change-{string.Join('-', recipe.Changes)}");
            }

            return verdicts;
        }
    }

    // Returns what ended the recipe early, if anything did.
    private static async Task<Exception?> TryRecipeAsync(Recipe recipe, WorkerLab lab, Judge judge)
    {
        try
        {
            await recipe.RunAsync(lab, judge);
            return null;
        }
        catch (Exception e) when (e is UntestedException or WorkerCrashException or IOException)
        {
            return e;
        }
    }

    private bool IsListed(ChangeResult result) =>
        asked.Contains(result.Change) || result.Verdict == ChangeVerdict.Fails;
}
