using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>A periodic task of this node that may propose a command.</summary>
internal interface IScheduledTask
{
    /// <summary>Whether the task can take seconds in a large cluster. The other tasks do not wait for it.</summary>
    bool RunsInBackground => false;

    /// <summary>Whether the last command left work undone, so that the task should run again at once.</summary>
    bool HasMoreWork => false;

    /// <summary>Runs the task once and returns the command to propose; null if there is none.</summary>
    Command? GetNextCommand();

    /// <summary>Called if the last command may not have been committed. A task that derives its commands from the state can ignore this.</summary>
    void OnProposalFailed()
    {
    }
}
