using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// Gives a worker that has just stopped the time to become suspect, so that <c>disk-lost</c> needs no <c>--force</c>.
/// The node judges that: a worker needs force if only the dry run without it is refused.
/// </summary>
internal static class SuspicionWait
{
    /// <summary>The longest wait. By default, a silent worker is suspect after 11 s.</summary>
    public const int LimitSeconds = 15;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns once the worker needs no force, or the time is up. The real call then decides.</summary>
    public static async Task RunAsync(
        Session session, DeclareDiskLostRequest request, CancellationToken cancellationToken)
    {
        Task<bool> IsRefusedAsync(bool force) =>
            IsDryRunRefusedAsync(session, new DeclareDiskLostRequest(request) { Force = force }, cancellationToken);

        var start = TimeProvider.System.GetTimestamp();
        if (request.Force || !await IsRefusedAsync(force: false) || await IsRefusedAsync(force: true))
        {
            return;
        }

        CommandOutput.WriteHint($"waiting up to {LimitSeconds} s for worker {request.WorkerId} to become suspect");
        do
        {
            await Task.Delay(PollInterval, cancellationToken);
        }
        while (TimeProvider.System.GetElapsedTime(start).TotalSeconds < LimitSeconds
            && await IsRefusedAsync(force: false));
    }

    private static async Task<bool> IsDryRunRefusedAsync(
        Session session, DeclareDiskLostRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var dryRun = new DryRunRequest { DeclareDiskLost = request, SkipPlan = true };
            await ChangeCommand.DryRunAsync(session, dryRun, cancellationToken);
            return false;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode != StatusCode.Unavailable)
        {
            // The real call reports any other refusal. After an outage, it would only wait for a second timeout.
            return failure.StatusCode == StatusCode.FailedPrecondition;
        }
    }
}
