using System.CommandLine;
using Google.Protobuf.Reflection;
using Grpc.Health.V1;
using Grpc.Reflection.V1;
using Vectron.PlacementDriver.Protocol.V1;
using ServiceDescriptor = Google.Protobuf.Reflection.ServiceDescriptor;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>Lists the rows, and finds the methods and commands that have none.</summary>
internal static class SweepCoverage
{
    /// <summary>The methods of our protos, and those of the standard services that a node offers.</summary>
    public static IReadOnlyList<MethodDescriptor> Methods { get; } =
    [
        .. new[] { typeof(PlacementService), typeof(HealthCheckRequest), typeof(ServerReflection) }
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .Select(type => type.GetProperty("Descriptor"))
            .Where(property => property?.PropertyType == typeof(ServiceDescriptor))
            .SelectMany(property => ((ServiceDescriptor)property!.GetValue(null)!).Methods),
    ];

    /// <summary>The services that need no rows, each with the reason. No command is exempt.</summary>
    public static IReadOnlyDictionary<string, string> ExemptServices { get; } = new Dictionary<string, string>
    {
        ["vectron.placementdriver.peer.v1.PeerService"] = "only nodes call it",
        ["vectron.worker.v1.WorkerService"] = "workers serve it, and not the driver",
    };

    /// <summary>Lists all rows. Those that leave traces in the cluster come last.</summary>
    public static IReadOnlyList<SweepRow> ListRows() =>
    [
        .. ReadRows.List(), .. FileRows.List(), .. RecoveryRows.List(), .. ChangeRows.List(), .. WorkerRows.List(),
        .. MemberRows.List(),
    ];

    /// <summary>Names the methods and commands that none of the rows covers.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="commands">The commands of <c>vectron-pd</c>, by their words.</param>
    public static IReadOnlyList<string> FindMissing(
        IEnumerable<SweepRow> rows, IReadOnlyDictionary<string, Command> commands)
    {
        var covered = rows.Select(row => FindCommand(row, commands.Keys) ?? row.Target);
        var methods = Methods.Where(method => !ExemptServices.ContainsKey(method.Service.FullName));
        var runnable = commands.Where(
            command => command is { Key.Length: > 0, Value: { Action: not null } or { Subcommands.Count: 0 } });
        return
        [
            .. methods.Select(method => method.FullName)
                .Concat(runnable.Select(command => SweepRow.Program + command.Key))
                .Except(covered),
        ];
    }

    // The row "backup check FILE" covers "backup check", but not "backup".
    private static string? FindCommand(SweepRow row, IEnumerable<string> paths) => paths
        .Select(path => SweepRow.Program + path)
        .Where(command => $"{row.Target} ".StartsWith($"{command} ", StringComparison.Ordinal))
        .MaxBy(command => command.Length);
}
