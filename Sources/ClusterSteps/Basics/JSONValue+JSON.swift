import ClusterModel
import FoundationEssentials

extension JSONValue {
    init(json: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(json.utf8)) }
}
