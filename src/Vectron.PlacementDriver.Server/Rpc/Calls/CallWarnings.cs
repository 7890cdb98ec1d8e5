using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Logs the <see cref="ChangeWarnings"/> of a call, and stores them for the call's response.</summary>
internal sealed partial class CallWarnings(TimeProvider time, ILogger logger)
{
    // Only a sample of the CreateCollection calls is checked and logged, because gateways create collections in bulk
    // and the CreateCollection response has no field for warnings.
    private static readonly TimeSpan CreationSampleInterval = TimeSpan.FromSeconds(1);

    private readonly Lock sync = new();
    private long? lastCreationSampleTimestamp;

    /// <summary>The warnings about the change that a call made, or would make in a dry run.</summary>
    public static ImmutableArray<string> Of(ServerCallContext call) =>
        call.UserState.TryGetValue(typeof(CallWarnings), out var warnings) ? (ImmutableArray<string>)warnings : [];

    /// <summary>Whether a command should be checked for warnings.</summary>
    public bool ShouldCheck(Command command, ServerCallContext call) => command switch
    {
        CreateCollection { Options: null } => DryRunContext.Of(call) is not null || ShouldSampleCreation(),
        CreateCollection or SetCollectionPlacement or DrainWorker or UndrainWorker => true,
        _ => false,
    };

    /// <summary>
    /// Finds the warnings about an accepted command, and logs the warnings unless the call is a dry run.
    /// </summary>
    public void Record(Command command, PlacementSnapshot before, PlacementSnapshot after, ServerCallContext call)
    {
        ImmutableArray<string> warnings = [.. ChangeWarnings.Of(command, before, after)];
        call.UserState[typeof(CallWarnings)] = warnings;
        if (DryRunContext.Of(call) is null)
        {
            foreach (var warning in warnings)
            {
                Log.RiskyChange(logger, Describe(command), warning);
            }
        }
    }

    private static string Describe(Command command) => command switch
    {
        DrainWorker drain => $"Draining worker {drain.WorkerId}",
        UndrainWorker undrain => $"Undraining worker {undrain.WorkerId}",
        SetCollectionPlacement rules => $"Changing the rules of collection '{rules.Name}'",
        CreateCollection creation => $"Creating collection '{creation.Name}'",
        _ => command.GetType().Name,
    };

    private bool ShouldSampleCreation()
    {
        lock (sync)
        {
            var isDue = lastCreationSampleTimestamp is not { } last || time.GetElapsedTime(last) >= CreationSampleInterval;
            lastCreationSampleTimestamp = isDue ? time.GetTimestamp() : lastCreationSampleTimestamp;
            return isDue;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3120, LogLevel.Warning, "{Change}: {Warning}")]
        public static partial void RiskyChange(ILogger logger, string change, string warning);
    }
}
