using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <content>What a command says about one executed request.</content>
internal sealed partial record ChangeCommand
{
    /// <summary>The result of executing one request, and how to wait for the change to finish.</summary>
    /// <remarks>
    /// A change has at most one way to wait. Either it sets <see cref="Poll"/>, which does the whole wait, as
    /// <see cref="Waits.GoalWait"/> does. Or it sets <see cref="CountRemaining"/>, and <see cref="ChangeWaiter"/>
    /// watches the cluster. Only that watch uses <see cref="CheckGoal"/> and <see cref="FindAbortReason"/>.
    /// </remarks>
    /// <param name="Message">The message to print if the command does not wait, or stops waiting early.</param>
    /// <param name="ProgressLabel">The label of the progress display, for example "replicas on worker 3".</param>
    /// <param name="CountRemaining">Counts the remaining items in a cluster state.</param>
    /// <param name="FinalMessage">The message to print when no items remain.</param>
    internal sealed record Result(
        string Message,
        string ProgressLabel = "",
        Func<ClusterPicture, int>? CountRemaining = null,
        string FinalMessage = "")
    {
        /// <summary>Whether the request has changed anything; null if the driver does not say.</summary>
        public bool? Changed { get; init; }

        /// <summary>Adds what only the driver's answer shows to the report.</summary>
        public Func<ChangeReport, ChangeReport> AddFields { get; init; } = report => report;

        /// <summary>
        /// Decides how the wait ends, if a count of 0 does not prove that the goal is reached. It gets each cluster
        /// state, and returns null to keep waiting.
        /// </summary>
        public Func<ClusterPicture, CancellationToken, Task<(ExitCode Code, string Message)?>>? CheckGoal { get; init; }

        /// <summary>
        /// Checks a cluster state and returns the reason why the change was aborted; null if it was not aborted.
        /// </summary>
        public Func<ClusterPicture, string?>? FindAbortReason { get; init; }

        /// <summary>Says why the change makes no progress. The <see cref="Poll"/> updates it.</summary>
        public StallReporter? StallReporter { get; init; }

        /// <summary>
        /// Polls the driver until the change is complete. Its first argument receives the number of remaining items.
        /// </summary>
        public Func<Action<int>, CancellationToken, Task<(ExitCode Code, string Message)>>? Poll { get; init; }

        /// <summary>Says whether the wait has found anything left to do.</summary>
        public Func<bool> HasSeenWork { get; init; } = () => false;

        /// <summary>Whether there is anything for <c>--wait</c> to do.</summary>
        public bool CanWait => CountRemaining is not null || Poll is not null;
    }
}
