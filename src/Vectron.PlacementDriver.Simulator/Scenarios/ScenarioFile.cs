using System.Text.Json;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Reads and writes scenarios.</summary>
internal static class ScenarioFile
{
    private const int MaxWorkers = 10_000;
    private const int MaxCollections = 1_000;
    private const int MaxStepRepetitions = 10_000;
    private const int MaxVectors = 10_000;
    private const int MaxFirstVectors = 1_000_000;
    private const int MaxDiskVectors = 1_000_000_000;
    private const int MaxShards = 4_096;
    private const int MaxRequestRate = 1_000;
    private const int MinHeartbeatIntervalMs = 100;

    /// <summary>Reads a file.</summary>
    /// <exception cref="ScenarioFormatException">The file is missing, not JSON, or not a valid scenario.</exception>
    public static Scenario Read(string path)
    {
        try
        {
            return Parse(FileSizeLimit.Scenario.ReadText(path), path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new ScenarioFormatException($"{path}: {failure.Message}");
        }
    }

    /// <summary>Parses a scenario.</summary>
    /// <exception cref="ScenarioFormatException">The text is not JSON, or not a valid scenario.</exception>
    public static Scenario Parse(string text, string name)
    {
        try
        {
            var root = JsonSerializer.Deserialize<JsonElement>(text, ScenarioJson.Options);
            ScenarioSchema.Check(root);
            var scenario = root.Deserialize<Scenario>(ScenarioJson.Options)!;
            Validate(scenario);
            return scenario;
        }
        catch (Exception failure) when (failure is JsonException or FormatException)
        {
            throw new ScenarioFormatException($"{name}: {failure.Message}");
        }
    }

    /// <summary>Serializes a scenario so that it can be read again.</summary>
    public static string Serialize(Scenario scenario) => JsonSerializer.Serialize(scenario, ScenarioJson.Options);

    private static void Validate(Scenario scenario)
    {
        EnsureInRange("workers", scenario.Workers, 1, MaxWorkers);
        EnsureInRange("spare", scenario.Spare, 0, MaxWorkers);
        EnsureInRange("search_only", scenario.SearchOnly, 0, MaxWorkers);
        EnsureInRange("collections", scenario.Collections, 0, MaxCollections);
        EnsureInRange("vectors", scenario.Vectors, 0, MaxVectors);
        EnsureInRange("first_vectors", scenario.FirstVectors, 0, MaxFirstVectors);
        EnsureInRange("batch_size", scenario.BatchSize, 1, MaxVectors);
        EnsureInRange("loss_per_mille", scenario.LossPerMille, 0, 900);
        EnsureInRange("log_length", scenario.LogLength, 1, int.MaxValue);
        EnsureInRange("request_rate", scenario.RequestRate, 1, MaxRequestRate);
        var heartbeatMs = (long)scenario.HeartbeatInterval.TotalMilliseconds;
        if (heartbeatMs < MinHeartbeatIntervalMs)
        {
            throw new FormatException(
                $"heartbeat_interval is {heartbeatMs}ms, must be at least {MinHeartbeatIntervalMs}ms");
        }

        EnsureInRange("end.replicas", scenario.End.Replicas, 1, 7);
        if (scenario.End.Refusals is { } refusals)
        {
            EnsureInRange("end.refusals", refusals, 0, int.MaxValue);
        }

        EnsureInRange("end.spread", scenario.End.Spread, 0, int.MaxValue);
        var needsNewerWorkers = scenario.ReportsDiskIds || scenario.CanSplit;
        if (scenario.SpecificationOnly && needsNewerWorkers)
        {
            throw new FormatException("specification_only is true, so names_disks and can_split must be false");
        }

        if (scenario.ForgetsIndex && scenario.Kind != WorkerKind.ForgetsIndex)
        {
            throw new FormatException(
                "forgets_index is true, so full_snapshots must be true and specification_only must be false");
        }

        if (scenario.SpecificationOnly && (scenario.Prompt || scenario.Learners || scenario.LeaderTransfer))
        {
            throw new FormatException(
                "specification_only is true, so prompt, learners and leader_transfer must be false");
        }

        ValidateRejoin(scenario);
        ValidateMachines(scenario);
        foreach (var step in scenario.Steps)
        {
            ValidateStep(scenario, step);
        }
    }

    private static void ValidateRejoin(Scenario scenario)
    {
        if (scenario.CanRejoin && scenario.SpecificationOnly)
        {
            throw new FormatException("specification_only is true, so can_rejoin must be false");
        }

        if (!scenario.CanRejoin && !scenario.WithoutRejoin.IsEmpty)
        {
            throw new FormatException("without_rejoin is allowed only with can_rejoin");
        }

        foreach (var number in scenario.WithoutRejoin)
        {
            EnsureInRange("a worker in without_rejoin", number, 1, scenario.Workers + scenario.Spare);
        }
    }

    private static void ValidateMachines(Scenario scenario)
    {
        EnsureInRange("disk_vectors", scenario.DiskVectors, 0, MaxDiskVectors);
        foreach (var group in scenario.Machines)
        {
            EnsureInRange("disk_vectors in machines", group.DiskVectors, 0, MaxDiskVectors);
            foreach (var number in group.Workers)
            {
                EnsureInRange("a worker in machines", number, 1, scenario.Workers + scenario.Spare);
            }
        }

        if (scenario is { Counts: true, SpecificationOnly: true })
        {
            throw new FormatException("specification_only is true, so counts must be false");
        }

        var hasDisks = scenario.DiskVectors > 0 || scenario.Machines.Any(group => group.DiskVectors > 0);
        if (hasDisks && !scenario.Counts && !scenario.CanSplit)
        {
            throw new FormatException("disk_vectors is allowed only with counts or can_split");
        }

        if (!hasDisks && scenario.Steps.Any(step => step.Do == StepKind.FillDisk))
        {
            throw new FormatException("a fill_disk step needs disk_vectors");
        }
    }

    private static void ValidateStep(Scenario scenario, ScenarioStep step)
    {
        EnsureInRange("times", step.Times, 1, MaxStepRepetitions);
        var needsCollection = step.Do
            is StepKind.Create or StepKind.Delete or StepKind.SetFactor or StepKind.Split or StepKind.SetPool;
        var hasCollection = step.Collection.Length > 0;
        if (needsCollection != hasCollection)
        {
            throw new FormatException($"{step}: collection is '{step.Collection}', "
                + "but it is required for create, delete, set_factor, set_pool and split steps "
                + "and not allowed for other steps");
        }

        var needsPool = step.Do is StepKind.AddToPool or StepKind.SetPool;
        if (needsPool != (step.Pool.Length > 0))
        {
            throw new FormatException($"{step}: pool is '{step.Pool}', "
                + "but it is required for add_to_pool and set_pool steps and not allowed for other steps");
        }

        var isValidFactor = step.Value is 1 or 3 or 5 or 7;
        if (step.Do == StepKind.SetFactor && !isValidFactor)
        {
            throw new FormatException($"{step}: value is {step.Value}, must be 1, 3, 5 or 7");
        }

        var needsSetting = step.Do == StepKind.Set;
        var hasSetting = step.Setting.Length > 0;
        if (needsSetting != hasSetting)
        {
            throw new FormatException($"{step}: setting is '{step.Setting}', "
                + "but it is required for set steps and not allowed for other steps");
        }

        if (step.Wait && step.Do != StepKind.RestartInTurn)
        {
            throw new FormatException($"{step}: wait is allowed only for restart_in_turn steps");
        }

        if (step.AcceptLoss && step.Do is not (StepKind.SetFactor or StepKind.Repair))
        {
            throw new FormatException($"{step}: accept_loss is allowed only for set_factor and repair steps");
        }

        var changesWrites = step.Do is StepKind.UpdateVectors or StepKind.DeleteVectors;
        if ((changesWrites || step.Do == StepKind.FillDisk) && step.Value is < 1 or > 100)
        {
            throw new FormatException($"{step}: value is {step.Value}, must be a percentage from 1 to 100");
        }

        if (step.Do == StepKind.Upgrade && scenario.SpecificationOnly)
        {
            throw new FormatException($"{step}: upgrade is not allowed with specification_only");
        }

        if (step is { Do: StepKind.LoseWrites or StepKind.Slow, Value: < 1 or > MaxVectors })
        {
            throw new FormatException($"{step}: value is {step.Value}, must be 1 to {MaxVectors} writes");
        }

        if (step is { Do: StepKind.Split, Value: < 2 or > MaxShards })
        {
            throw new FormatException($"{step}: value is {step.Value}, must be 2 to {MaxShards} shards");
        }

        var scrubs = step.Do is StepKind.Scrub or StepKind.Repair;
        if (scrubs && step.Workers.Length > 0)
        {
            throw new FormatException($"{step}: workers is not allowed, because this step looks at all shards");
        }

        var affectsWholeCluster = changesWrites || scrubs || step.Do
            is StepKind.Rebalance or StepKind.Set or StepKind.Driver or StepKind.PauseWrites or StepKind.PowerCut;
        var needsWorkers = !needsCollection && !affectsWholeCluster;
        if (needsWorkers)
        {
            // This call throws if the selection is invalid.
            scenario.SelectWorkers(step.Workers);
        }
    }

    private static void EnsureInRange(string field, int value, int min, int max)
    {
        if (value < min || value > max)
        {
            throw new FormatException($"{field} is {value}, must be {min} to {max}");
        }
    }
}
