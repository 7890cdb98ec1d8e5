using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>A periodic task of this node that may propose a command.</summary>
internal interface IScheduledTask
{
    /// <summary>The command to propose now; null for none.</summary>
    Command? Next();
}
