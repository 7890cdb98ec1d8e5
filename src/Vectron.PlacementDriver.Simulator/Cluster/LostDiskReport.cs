using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>Plays the operator who has wiped a worker, and reads in its log why the driver refuses it.</summary>
internal static partial class LostDiskReport
{
    /// <summary>Declares a disk lost if a refusal advises that. A failed call is repeated at the next refusal.</summary>
    public static void SendIfAdvised(Network network, string refusal)
    {
        if (Advice().Match(refusal) is { Success: true } advice)
        {
            var request = new DeclareDiskLostRequest { WorkerId = advice.Groups["id"].Value };
            network.Send("operator", request, isCutOff: () => false, onCompleted: _ => { });
        }
    }

    [GeneratedRegex(@"'vectron-pd worker disk-lost (?<id>\d+)'")]
    private static partial Regex Advice();
}
