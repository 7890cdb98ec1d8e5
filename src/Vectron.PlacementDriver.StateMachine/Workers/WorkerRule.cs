using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>Validates worker registrations and worker ids.</summary>
public static class WorkerRule
{
    /// <summary>The maximum number of capabilities of one worker.</summary>
    public const int MaxCapabilities = 64;

    /// <summary>Validates a registration.</summary>
    /// <returns>An error message that names the field, its value and the limit; null when valid.</returns>
    public static string? Validate(RegisterWorker worker) =>
        AddressRule.Validate("worker grpc_address", worker.GrpcAddress)
        ?? AddressRule.Validate("worker raft_address", worker.RaftAddress)
        ?? Validate("worker", worker.Capabilities, worker.Resources, worker.Location)
        ?? TextRule.Validate("worker data_incarnation", worker.DataIncarnation);

    /// <summary>Validates the fields that workers and rerankers have in common.</summary>
    /// <returns>An error message that names the field, its value and the limit; null when valid.</returns>
    internal static string? Validate(
        string subject, ImmutableArray<string> capabilities, WorkerResources resources, WorkerLocation location) =>
        ValidateCapabilities(subject, capabilities)
        ?? ValidateNotNegative(subject, "cpu_cores", resources.CpuCores)
        ?? ValidateNotNegative(subject, "memory_bytes", resources.MemoryBytes)
        ?? ValidateNotNegative(subject, "disk_bytes", resources.DiskBytes)
        ?? TextRule.Validate($"{subject} rack", location.Rack)
        ?? TextRule.Validate($"{subject} zone", location.Zone)
        ?? TextRule.Validate($"{subject} region", location.Region);

    /// <summary>Parses a worker or reranker id: a positive decimal with no sign, spaces or leading zeros.</summary>
    /// <returns>An error message; null when valid.</returns>
    public static string? ValidateId(string text, out ulong id, string field = "worker_id")
    {
        id = 0;
        if (text.Length == 0)
        {
            return $"{field} is required";
        }

        // ulong.TryParse alone would accept leading zeros and trailing NUL characters.
        var hasValidEnds = text[0] != '0' && char.IsAsciiDigit(text[^1]);
        if (hasValidEnds && ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id))
        {
            return null;
        }

        return $"{field} {QuotedText.Of(text)} must be a decimal number from 1 to {ulong.MaxValue}";
    }

    /// <summary>The message for an unknown worker.</summary>
    public static CodedMessage NotFound(ulong id) => MessageCode.WorkerNotFound.With(id);

    private static string? ValidateCapabilities(string subject, ImmutableArray<string> capabilities)
    {
        if (capabilities.IsDefault)
        {
            return $"{subject} capabilities are missing";
        }

        if (capabilities.Length > MaxCapabilities)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{subject} has {capabilities.Length} capabilities, at most {MaxCapabilities} are allowed");
        }

        foreach (var capability in capabilities)
        {
            // A null may come from another node's JSON, whose array elements the serializer does not check.
            var name = capability ?? "";
            if (TextRule.ValidateRequired($"{subject} capability", name) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static string? ValidateNotNegative(string subject, string field, long value) => value >= 0
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"{subject} {field} {value} must not be negative");
}
