using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Reads the details of one worker.</summary>
internal static class WorkerDetails
{
    /// <summary>Returns null if the driver lists no worker with this id.</summary>
    public static async Task<WorkerDescription?> FindAsync(
        PlacementDriverAdmin admin, string workerId, CancellationToken cancellationToken) =>
        ulong.TryParse(workerId, CultureInfo.InvariantCulture, out var id)
            ? await FindAsync(admin, id, isAbsent: false, cancellationToken)
            : null;

    /// <summary>Whether the id belongs to a worker that was forgotten, removed or retired.</summary>
    public static async Task<bool> IsAbsentAsync(
        PlacementDriverAdmin admin, ulong id, CancellationToken cancellationToken) =>
        await FindAsync(admin, id, isAbsent: true, cancellationToken) is not null;

    private static async Task<WorkerDescription?> FindAsync(
        PlacementDriverAdmin admin, ulong id, bool isAbsent, CancellationToken cancellationToken)
    {
        var request = new DescribeWorkersRequest
        {
            AfterWorkerId = id > 1 ? Display.Format(id - 1) : "",
            Limit = 1,
            Absent = isAbsent,
        };
        var response = await admin.DescribeWorkersAsync(request, null, cancellationToken);
        return response.Value.Workers.FirstOrDefault(worker => worker.WorkerId == Display.Format(id));
    }
}
