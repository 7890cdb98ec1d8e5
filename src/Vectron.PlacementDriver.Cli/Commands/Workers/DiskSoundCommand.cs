using System.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker disk-sound ID</c>: admits a worker that is refused for no longer announcing has_data.</summary>
internal static class DiskSoundCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerReference.CreateArgument();
        var command = new Command(
            "disk-sound",
            "Declares that a refused worker still has its data, as after going back to a build without has_data")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                DeclareDiskSound = new DeclareDiskSoundRequest { WorkerId = session.GetRequired(id) },
            }),
            DescribeRisk = (session, _) => Task.FromResult<string?>(
                $"If the disk of worker {session.GetRequired(id)} is in fact empty, "
                + "its shards can lose acknowledged writes"),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var answer = await session.Admin.DeclareDiskSoundAsync(change.DeclareDiskSound, null, cancellationToken);
        var worker = change.DeclareDiskSound.WorkerId;
        return new ChangeCommand.Result($"worker {worker} may register without has_data; start it again")
        {
            Changed = answer.Changed,
        };
    }
}
