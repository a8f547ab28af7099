# Four masters tolerate no more than three.
format: 1
cluster: { id: lab }
masters: [{ name: m1, address: 10.0.0.1 }, { name: m2, address: 10.0.0.2 }, { name: m3, address: 10.0.0.3 }, { name: m4, address: 10.0.0.4 }]
