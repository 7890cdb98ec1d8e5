using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Options that several commands share.</summary>
internal static class SharedOptions
{
    /// <summary>The value of --output that asks for one JSON object.</summary>
    public const string JsonOutput = "json";

    public static Option<string> Address() => new("--address", "-a")
    {
        Description = "The driver's gRPC addresses, host:port, separated by commas",
        DefaultValueFactory = _ => "localhost:6001",
    };

    public static Option<string> Output()
    {
        var option = new Option<string>("--output", "-o")
        {
            Description = "How the summary is printed",
            DefaultValueFactory = _ => "text",
        };
        option.AcceptOnlyFromAmong("text", JsonOutput);
        return option;
    }

    public static Option<int> Number(string name, string description, int value, int lowest, int highest)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => value };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && (!int.TryParse(result.Tokens[0].Value, out var given)
                || given < lowest || given > highest))
            {
                result.AddError($"{name} is '{result.Tokens[0].Value}', must be {lowest} to {highest}");
            }
        });
        return option;
    }

    public static Option<string> Time(string name, string description, string value)
    {
        var option = new Option<string>(name) { Description = description, DefaultValueFactory = _ => value };
        option.Validators.Add(result => Durations.Check(name, result));
        return option;
    }

    /// <summary>Splits a comma-separated list and trims its elements.</summary>
    public static ImmutableArray<string> Split(string? list) =>
        [.. (list ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>Validates a list of addresses. Returns the error message, or null if the list is valid.</summary>
    public static string? ProblemOf(ImmutableArray<string> addresses)
    {
        try
        {
            PlacementDriverClientOptions.Validate(new PlacementDriverClientOptions { Addresses = addresses });
            return null;
        }
        catch (ArgumentException failure)
        {
            // Remove the parameter's name, which means nothing to the user.
            return failure.Message.Replace($" (Parameter '{failure.ParamName}')", "", StringComparison.Ordinal);
        }
    }

    /// <summary>Prints a usage error.</summary>
    /// <returns>The exit code for usage errors.</returns>
    public static int Refuse(string problem)
    {
        Console.Error.WriteLine($"vectron-simulator: {problem}");
        return SimulatorExitCode.WrongUsage;
    }
}
