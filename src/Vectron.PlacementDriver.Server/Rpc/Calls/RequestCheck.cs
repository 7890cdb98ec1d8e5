using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Validates and converts the fields of one request, and collects all errors. Each error names the field, the value and
/// the bound. An invalid field is converted to a harmless value, so that the remaining fields are still checked.
/// </summary>
internal sealed class RequestCheck
{
    private readonly List<string> faults = [];

    /// <summary>Throws INVALID_ARGUMENT if any field was invalid.</summary>
    public void Pass()
    {
        if (faults.Count > 0)
        {
            throw RpcStatus.InvalidArgument(string.Join("; ", faults));
        }
    }

    /// <summary>Returns the command, or throws INVALID_ARGUMENT if the command or any field is invalid.</summary>
    public T Pass<T>(T command)
        where T : Command
    {
        Add(command.Validate());
        Pass();
        return command;
    }

    /// <summary>Parses a worker id: a positive decimal number without a sign or leading zeros.</summary>
    public ulong WorkerId(string text) => Id("worker_id", text);

    /// <summary>Parses an id: a positive decimal number without a sign or leading zeros.</summary>
    public ulong Id(string field, string text)
    {
        Add(WorkerRule.ValidateId(text, out var id, field));
        return id;
    }

    /// <summary>Rejects a wildcard address. The command validates the address format.</summary>
    public string RequireDialable(string field, string address)
    {
        if (HostPort.TryParse(address, out var parsed) && parsed is { Host.Length: > 0, IsWildcard: true })
        {
            Add($"{field} {QuotedText.Of(address)} is a wildcard, which clients cannot connect to");
        }

        return address;
    }

    /// <summary>Rejects a negative number.</summary>
    public long NotNegative(string field, long value)
    {
        if (value < 0)
        {
            Add(string.Create(CultureInfo.InvariantCulture, $"{field} {value} must not be negative"));
        }

        return value;
    }

    /// <summary>
    /// Converts a percentage to thousandths, 0 to 100,000. Values above 100 % are capped instead of rejected, so that a
    /// busy worker that rounds up or adds up its cores does not lose its heartbeats.
    /// </summary>
    public int MilliPercent(string field, float percent) => (int)Math.Min(
        Thousandths(field, percent, RequestBounds.HighestPercent), RequestBounds.FullMilliPercent);

    /// <summary>Converts a rate to thousandths.</summary>
    public long MilliRate(string field, float rate) => Thousandths(field, rate, RequestBounds.HighestRate);

    /// <summary>Parses the distance function; empty means cosine.</summary>
    public Distance Distance(string text)
    {
        if (!DistanceName.TryParse(text, out var distance))
        {
            Add($"distance {QuotedText.Of(text)} must be {DistanceName.Allowed}");
            return Domain.Collections.Distance.Cosine;
        }

        return distance;
    }

    private long Thousandths(string field, float value, double max)
    {
        // NaN fails both comparisons. Values that round to zero count as zero, even negative ones.
        var thousandths = Math.Round(value * 1000.0, MidpointRounding.AwayFromZero);
        if (thousandths >= 0 && value <= max)
        {
            return (long)thousandths;
        }

        Add(string.Create(CultureInfo.InvariantCulture, $"{field} {value} must be from 0 to {max}"));
        return 0;
    }

    private void Add(string? fault)
    {
        if (fault is not null)
        {
            faults.Add(fault);
        }
    }
}
