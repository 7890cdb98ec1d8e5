using System.Text;
using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Reads settings as the server does, from sources that the test provides.</summary>
internal static class TestSettingsReader
{
    /// <summary>Returns the options and the error text, which is empty if the settings are valid.</summary>
    public static (PlacementDriverOptions Options, string Errors) Read(
        string flags = "", string environment = "", string appSettings = "{}")
    {
        var errors = new SettingErrors();
        var options = Read(errors, flags, environment, appSettings);
        return (options, errors.HasErrors ? errors.ToString() : "");
    }

    /// <summary>Returns the options, and adds any errors and warnings to <paramref name="errors"/>.</summary>
    public static PlacementDriverOptions Read(SettingErrors errors, string flags, string environment, string appSettings = "{}")
    {
        var commandLine = CommandLine.Parse(flags.Length == 0 ? [] : flags.Split(' '));
        commandLine.Error.Should().BeNull();
        var variables = environment.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair[1]);
        using var json = new MemoryStream(Encoding.UTF8.GetBytes($$"""{"PlacementDriver": {{appSettings}}}"""));
        var section = new ConfigurationBuilder().AddJsonStream(json).Build().GetSection(NodeSettings.Section);
        return OptionsReader.Read(SettingValues.Merge(commandLine.Values, variables.GetValueOrDefault, section), errors);
    }
}
